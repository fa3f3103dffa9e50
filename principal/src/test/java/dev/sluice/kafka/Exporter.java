package dev.sluice.kafka;

import io.prometheus.jmx.JavaAgent;
import java.lang.instrument.Instrumentation;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;

/**
 * The Prometheus JMX exporter with Sluice's rules, started once per JVM with its own class loader,
 * as in a broker.
 */
final class Exporter {
    private static URI page;

    private Exporter() {}

    /** Returns the scrape output. */
    static synchronized String text() throws Exception {
        if (page == null) {
            int port = Broker.freePort();
            URL jar = JavaAgent.class.getProtectionDomain().getCodeSource().getLocation();
            new URLClassLoader(new URL[] {jar}, ClassLoader.getPlatformClassLoader()).loadClass(JavaAgent.class.getName())
                .getMethod("agentmain", String.class, Instrumentation.class).invoke(null, "localhost:" + port + ":jmx-exporter.yaml", null);
            page = URI.create("http://localhost:" + port + "/metrics");
        }
        return read(page);
    }

    static String read(URI page) throws Exception {
        return HttpClient.newHttpClient().send(HttpRequest.newBuilder(page).build(), HttpResponse.BodyHandlers.ofString()).body();
    }

    /**
     * Sums a metric over the series with these labels, such as {@code client_account="checkout"}.
     * NaN is ignored.
     */
    static double sum(String metric, String... labels) throws Exception {
        return text().lines().filter(line -> line.startsWith(metric + "{") && List.of(labels).stream().allMatch(line::contains))
            .mapToDouble(Exporter::value).filter(value -> !Double.isNaN(value)).sum();
    }

    /** Parses the value at the end of a line. */
    static double value(String line) {
        return Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1));
    }
}
