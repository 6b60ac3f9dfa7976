// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.roster.client.Instance;
import io.roster.client.RosterClient;
import io.roster.client.ServiceName;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;

/** Forwards GET /orders/7 to an instance of the service orders as GET /7, for each service that exists. */
public class Gateway {
    private static final Map<String, ServiceName> ROUTES = new ConcurrentHashMap<>();
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    public static void main(String[] args) throws IOException {
        RosterClient roster = RosterClient.builder()
                .servers(System.getenv("ROSTER_SERVER"))
                .timeout(Duration.ofMinutes(1))
                .build();
        roster.watchServices(event -> {
            event.added().forEach(service -> ROUTES.put(service.name(), service));
            event.removed().forEach(service -> ROUTES.remove(service.name()));
            System.out.println("routes: " + event.services().size());
        });

        HttpServer server = HttpServer.create(new InetSocketAddress(args[0], Integer.parseInt(args[1])), 0);
        server.setExecutor(Executors.newFixedThreadPool(64));
        server.createContext("/", call -> {
            try (call) {
                forward(roster, call);
            }
        });
        server.start();
        System.out.println("listening on port " + server.getAddress().getPort());
    }

    private static void forward(RosterClient roster, HttpExchange call) throws IOException {
        String name = call.getRequestURI().getRawPath().split("/", 3)[1];
        ServiceName service = call.getRequestMethod().equals("GET") ? ROUTES.get(name) : null;
        // The first choice subscribes to the service. Later ones need no request.
        Instance instance = service == null ? null : roster.selectOneHealthyInstance(service).orElse(null);
        if (instance == null) {
            call.sendResponseHeaders(service == null ? 404 : 503, -1);
            return;
        }
        String path = call.getRequestURI().getRawPath().substring(1 + name.length());
        String query = call.getRequestURI().getRawQuery();
        URI target = URI.create("http://" + instance.address() + path + (query == null ? "" : "?" + query));
        try {
            HttpRequest request = HttpRequest.newBuilder(target).timeout(Duration.ofSeconds(30)).build();
            HttpResponse<byte[]> response = HTTP.send(request, HttpResponse.BodyHandlers.ofByteArray());
            call.sendResponseHeaders(response.statusCode(), response.body().length == 0 ? -1 : response.body().length);
            call.getResponseBody().write(response.body());
        } catch (IOException | InterruptedException failure) {
            call.sendResponseHeaders(502, -1);
        }
    }
}
