package io.ratiskv.cli.local;

import java.io.IOException;
import java.io.Reader;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Properties;

/**
 * The options with which the members of a local cluster are started. They are saved in its directory so that later
 * starts use them too.
 *
 * @param heap the value for {@code -Xmx}
 * @param settings the settings of members and gateways, by name
 * @param gatewayPort the port of the first gateway; empty if the cluster has no gateways
 */
public record StartOptions(String heap, Map<String, String> settings, OptionalInt gatewayPort) {
    static final String FILE = "start.properties";
    /** Holds the options of a start that has not yet succeeded. */
    static final String TRIED_FILE = "start.tried.properties";

    private static final String HEAP = "heap";
    private static final String SETTING = "set.";
    private static final String GATEWAY_PORT = "gateway.port";
    private static final String OF_GATEWAYS = "gateway.";

    public StartOptions {
        settings = Map.copyOf(settings);
    }

    /** Reads the options of the last successful start, or returns the defaults. */
    static StartOptions read(Path directory) {
        Properties properties = new Properties();
        Path file = directory.resolve(FILE);
        OptionalInt gatewayPort;
        try (Reader in = Files.newBufferedReader(file)) {
            properties.load(in);
            String port = properties.getProperty(GATEWAY_PORT);
            gatewayPort = port == null ? OptionalInt.empty() : OptionalInt.of(Integer.parseInt(port));
        } catch (NoSuchFileException none) {
            return new StartOptions(ServerJvm.HEAP, Map.of(), OptionalInt.empty());
        } catch (IOException | IllegalArgumentException unreadable) {
            throw new LocalClusterException("cannot read " + file + ": " + unreadable.getMessage(), unreadable);
        }
        Map<String, String> settings = new LinkedHashMap<>();
        properties.stringPropertyNames().stream()
                .filter(name -> name.startsWith(SETTING))
                .forEach(name -> settings.put(name.substring(SETTING.length()), properties.getProperty(name)));
        return new StartOptions(properties.getProperty(HEAP, ServerJvm.HEAP), settings, gatewayPort);
    }

    /** Saves the options tentatively; {@link #keepTried} makes them permanent. */
    void tryIn(Path directory) throws IOException {
        Properties properties = new Properties();
        properties.setProperty(HEAP, heap);
        gatewayPort.ifPresent(port -> properties.setProperty(GATEWAY_PORT, Integer.toString(port)));
        settings.forEach((name, value) -> properties.setProperty(SETTING + name, value));
        try (Writer out = Files.newBufferedWriter(directory.resolve(TRIED_FILE))) {
            properties.store(out, "How 'kvctl up' starts the members; changed by its --heap, --set and --unset.");
        }
    }

    /** Makes the tentative options permanent after a successful start. */
    static void keepTried(Path directory) throws IOException {
        if (Files.exists(directory.resolve(TRIED_FILE))) {
            Files.move(directory.resolve(TRIED_FILE), directory.resolve(FILE), StandardCopyOption.REPLACE_EXISTING);
        }
    }

    public StartOptions withHeap(String newHeap) {
        return new StartOptions(newHeap, settings, gatewayPort);
    }

    public StartOptions withGatewayPort(OptionalInt port) {
        return new StartOptions(heap, settings, port);
    }

    /** With these {@code KEY=VALUE} in place of older values, and without the settings named in {@code unset}. */
    public StartOptions with(List<String> set, List<String> unset) {
        Map<String, String> changed = new LinkedHashMap<>(settings);
        unset.forEach(changed::remove);
        set.forEach(setting -> {
            int equals = setting.indexOf('=');
            changed.put(setting.substring(0, equals), setting.substring(equals + 1));
        });
        return new StartOptions(heap, changed, gatewayPort);
    }

    /** With the gateways' settings of {@code other} instead of these. */
    public StartOptions withGatewaySettingsOf(StartOptions other) {
        Map<String, String> changed = new LinkedHashMap<>(settings);
        changed.keySet().removeIf(key -> key.startsWith(OF_GATEWAYS));
        return new StartOptions(heap, changed, gatewayPort).with(other.gatewaySettingLines(), List.of());
    }

    /** The members' settings as {@code KEY=VALUE}, in the order of their names. */
    public List<String> settingLines() {
        return lines(false);
    }

    /** As {@link #settingLines}, for the gateways. */
    public List<String> gatewaySettingLines() {
        return lines(true);
    }

    private List<String> lines(boolean ofGateways) {
        return settings.entrySet().stream()
                .filter(setting -> setting.getKey().startsWith(OF_GATEWAYS) == ofGateways)
                .map(setting -> setting.getKey() + "=" + setting.getValue())
                .sorted()
                .toList();
    }
}
