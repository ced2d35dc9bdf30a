package io.ratiskv.jepsen.money;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import io.ratiskv.client.KvClient;
import io.ratiskv.jepsen.holder.EventFile;
import io.ratiskv.jepsen.money.MoneyRun.Databases;
import io.ratiskv.jepsen.workload.Clients;
import io.ratiskv.transactions.Transactions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;

/**
 * A service that runs as a separate process. Service {@code a} also starts the transfers.
 *
 * <p>The arguments are the components of {@link Settings}, in order. Runs until it is killed.
 */
public final class MoneyService {
    /** The pool size. It exceeds the number of worker threads, because branch recovery also needs a connection. */
    private static final int CONNECTIONS = 20;

    private static final long CONNECT_TIMEOUT_MILLIS = 4_000;

    static final String GROUP = "money";

    private MoneyService() {}

    /**
     * What a service is started with.
     *
     * @param name {@code a} or {@code b}
     * @param addresses the directory of the {@linkplain #addressFile address files}
     * @param kind how its databases take part in two-phase commit
     * @param autoCommit the setting of the connection pool
     * @param endpoints of the store
     * @param portA where service {@code a} listens
     * @param portB likewise
     * @param run unique for each process
     * @param tellers threads that make transfers; 0: none
     * @param events file for what they report; made when the service is ready
     */
    record Settings(
            String name,
            Databases databases,
            Path addresses,
            FrontEnd.Kind kind,
            boolean autoCommit,
            String endpoints,
            int portA,
            int portB,
            String run,
            int tellers,
            Path events) {
        String[] toArguments() {
            return new String[] {
                name,
                databases.name(),
                addresses.toString(),
                kind.name(),
                Boolean.toString(autoCommit),
                endpoints,
                Integer.toString(portA),
                Integer.toString(portB),
                run,
                Integer.toString(tellers),
                events.toString()
            };
        }

        static Settings parse(String[] args) {
            return new Settings(
                    args[0],
                    Databases.valueOf(args[1]),
                    Path.of(args[2]),
                    FrontEnd.Kind.valueOf(args[3]),
                    Boolean.parseBoolean(args[4]),
                    args[5],
                    Integer.parseInt(args[6]),
                    Integer.parseInt(args[7]),
                    args[8],
                    Integer.parseInt(args[9]),
                    Path.of(args[10]));
        }

        List<String> places() {
            return databases.placesOf(name);
        }

        Path addressFile(String place) {
            return databases.addressFile(addresses, place);
        }
    }

    public static void main(String[] args) throws IOException, InterruptedException {
        Settings settings = Settings.parse(args);
        System.out.println(settings.run() + " is " + settings.kind() + ", on "
                + Transactions.class.getProtectionDomain().getCodeSource().getLocation());
        KvClient store = Observed.store(Clients.open(settings.endpoints(), "money-" + settings.name()));
        Transactions transactions = Transactions.of(store, GROUP);
        Map<String, DataSource> pools = new HashMap<>();
        settings.places().forEach(place -> pools.put(place, Observed.pool(pool(settings, place), place)));
        Participant participant = new Participant(transactions, settings.kind(), pools);
        boolean isA = settings.name().equals(Transfer.A);
        participant.listen(isA ? settings.portA() : settings.portB());
        Teller teller =
                new Teller(store, participant, Map.of(Transfer.A, settings.portA(), Transfer.B, settings.portB()));
        teller.runSagas();
        EventFile events = new EventFile(settings.events());
        for (int i = 0; i < settings.tellers(); i++) {
            String name = settings.run() + "-" + i;
            new Thread(() -> teller.work(settings.databases(), name, name.hashCode(), events), "teller-" + i).start();
        }
        TimeUnit.DAYS.sleep(1);
    }

    private static DataSource pool(Settings settings, String place) {
        HikariConfig config = new HikariConfig();
        config.setDataSource(new AddressFileDataSource(settings.addressFile(place), place));
        config.setAutoCommit(settings.autoCommit());
        config.setMaximumPoolSize(CONNECTIONS);
        config.setMinimumIdle(1);
        config.setConnectionTimeout(CONNECT_TIMEOUT_MILLIS);
        // The database may be down just now.
        config.setInitializationFailTimeout(-1);
        return new HikariDataSource(config);
    }
}
