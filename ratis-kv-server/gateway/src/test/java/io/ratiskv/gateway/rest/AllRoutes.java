package io.ratiskv.gateway.rest;

import io.ratiskv.gateway.call.FakeCalls;
import io.ratiskv.gateway.etcd.WatchClients;
import io.vertx.core.Vertx;
import java.util.List;

/** The routes of the API, for tests that only inspect them. */
final class AllRoutes {
    private AllRoutes() {}

    static List<Route> list() {
        Vertx unused = FakeCalls.fake(Vertx.class, (self, method, arguments) -> {
            throw new UnsupportedOperationException(method.getName());
        });
        return RestApi.routes(new LongPolls(), new WatchClients(unused, 1));
    }
}
