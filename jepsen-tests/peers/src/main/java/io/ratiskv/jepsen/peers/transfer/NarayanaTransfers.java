package io.ratiskv.jepsen.peers.transfer;

import com.arjuna.ats.arjuna.common.ObjectStoreEnvironmentBean;
import com.arjuna.ats.arjuna.common.arjPropertyManager;
import com.arjuna.ats.arjuna.common.recoveryPropertyManager;
import com.arjuna.ats.arjuna.recovery.RecoveryManager;
import com.arjuna.ats.internal.arjuna.recovery.AtomicActionRecoveryModule;
import com.arjuna.ats.internal.jta.recovery.arjunacore.JTANodeNameXAResourceOrphanFilter;
import com.arjuna.ats.internal.jta.recovery.arjunacore.JTATransactionLogXAResourceOrphanFilter;
import com.arjuna.ats.internal.jta.recovery.arjunacore.XARecoveryModule;
import com.arjuna.ats.jta.common.jtaPropertyManager;
import com.arjuna.ats.jta.recovery.XAResourceRecoveryHelper;
import com.arjuna.common.internal.util.propertyservice.BeanPopulator;
import com.mysql.cj.jdbc.JdbcConnection;
import com.mysql.cj.jdbc.MysqlXAConnection;
import com.mysql.cj.jdbc.MysqlXADataSource;
import jakarta.transaction.TransactionManager;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import javax.sql.XAConnection;
import javax.sql.XADataSource;
import javax.transaction.xa.XAResource;
import org.mariadb.jdbc.MariaDbDataSource;
import org.postgresql.xa.PGXADataSource;

/**
 * Makes transfers with Narayana's JTA implementation, which syncs its log to local files. Recovery runs every ten
 * seconds, the shortest period that Narayana is designed for (the default is two minutes). It rolls back the branches
 * of its own node that are not in its log.
 */
final class NarayanaTransfers implements TransferManager {
    private static final String NODE = "1";
    private static final int RECOVERY_SECONDS = 10;

    private final TransactionManager manager;
    private final BlockingQueue<Sessions> free = new LinkedBlockingQueue<>();

    /** One connection to each database, used by one transfer at a time. */
    private record Sessions(XAConnection first, XAConnection second) {}

    NarayanaTransfers(Path log, String firstUrl, String secondUrl, int threads) throws Exception {
        for (String store : new String[] {null, "communicationStore", "stateStore"}) {
            ObjectStoreEnvironmentBean bean = BeanPopulator.getNamedInstance(ObjectStoreEnvironmentBean.class, store);
            bean.setObjectStoreDir(log.toString());
        }
        arjPropertyManager.getCoreEnvironmentBean().setNodeIdentifier(NODE);
        jtaPropertyManager.getJTAEnvironmentBean().setXaRecoveryNodes(List.of(NODE));
        jtaPropertyManager
                .getJTAEnvironmentBean()
                .setXaResourceOrphanFilterClassNames(List.of(
                        JTATransactionLogXAResourceOrphanFilter.class.getName(),
                        JTANodeNameXAResourceOrphanFilter.class.getName()));
        recoveryPropertyManager
                .getRecoveryEnvironmentBean()
                .setRecoveryModuleClassNames(
                        List.of(AtomicActionRecoveryModule.class.getName(), XARecoveryModule.class.getName()));
        recoveryPropertyManager.getRecoveryEnvironmentBean().setPeriodicRecoveryPeriod(RECOVERY_SECONDS);
        RecoveryManager recovery = RecoveryManager.manager(RecoveryManager.DIRECT_MANAGEMENT);
        XADataSource first = source(firstUrl);
        XADataSource second = source(secondUrl);
        XARecoveryModule.getRegisteredXARecoveryModule().addXAResourceRecoveryHelper(helper(first));
        XARecoveryModule.getRegisteredXARecoveryModule().addXAResourceRecoveryHelper(helper(second));
        recovery.initialize();
        recovery.startRecoveryManagerThread();
        manager = com.arjuna.ats.jta.TransactionManager.transactionManager();
        for (int i = 0; i < threads; i++) {
            free.add(new Sessions(first.getXAConnection(), second.getXAConnection()));
        }
    }

    /** Returns the driver's own data source, with no properties but those of the URL. */
    private static XADataSource source(String url) throws SQLException {
        if (url.startsWith("jdbc:mariadb:")) {
            return new MariaDbDataSource(url);
        }
        if (url.startsWith("jdbc:mysql:")) {
            MysqlXADataSource source = new UnjoinedMysqlDataSource();
            source.setUrl(url);
            return source;
        }
        PGXADataSource source = new PGXADataSource();
        source.setUrl(url);
        return source;
    }

    /**
     * Keeps Narayana from joining the branch of another connection, which MySQL rejects with XAER_INVAL. Application
     * servers have a setting for this.
     */
    private static final class UnjoinedMysqlDataSource extends MysqlXADataSource {
        private static final long serialVersionUID = 1;

        @Override
        public XAConnection getXAConnection() throws SQLException {
            return new MysqlXAConnection((JdbcConnection) getConnection(), false) {
                @Override
                public boolean isSameRM(XAResource other) {
                    return equals(other);
                }
            };
        }
    }

    private static XAResourceRecoveryHelper helper(XADataSource source) throws SQLException {
        XAResource resource = source.getXAConnection().getXAResource();
        return new XAResourceRecoveryHelper() {
            @Override
            public boolean initialise(String parameter) {
                return true;
            }

            @Override
            public XAResource[] getXAResources() {
                return new XAResource[] {resource};
            }
        };
    }

    @Override
    public void transfer(int account, long amount) throws Exception {
        Sessions sessions = free.take();
        try {
            manager.begin();
            try {
                add(sessions.first(), account, -amount);
                add(sessions.second(), account, amount);
            } catch (Exception e) {
                manager.rollback();
                throw e;
            }
            manager.commit();
        } finally {
            free.add(sessions);
        }
    }

    private void add(XAConnection session, int account, long amount) throws Exception {
        if (!manager.getTransaction().enlistResource(session.getXAResource())) {
            throw new IllegalStateException("the database could not be enlisted in the transaction");
        }
        try (Connection connection = session.getConnection()) {
            TransferManager.add(connection, account, amount);
        }
    }
}
