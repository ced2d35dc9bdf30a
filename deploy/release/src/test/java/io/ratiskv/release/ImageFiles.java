package io.ratiskv.release;

import static io.ratiskv.testing.Jvms.JAVA;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.deploy.image.ImageRoot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The image's {@code /app}, laid out from the release archive as the Dockerfile does, for running without a container.
 *
 * @param release the unpacked archive
 * @param app the files for this machine's architecture, whose paths are corrected for their place
 */
public record ImageFiles(Path release, Path app) {
    public static ImageFiles layOut(Path directory) throws IOException, InterruptedException {
        Path release = Files.createDirectory(directory.resolve("release"));
        run("tar", "-xzf", System.getProperty("release"), "--strip-components=1", "-C", release.toString());
        String architecture = System.getProperty("os.arch").equals("aarch64") ? "arm64" : "amd64";
        ImageFiles image = new ImageFiles(release, directory.resolve("app"));
        image.layOut(architecture, image.app);
        for (String file : List.of("kvctl", "gateway", "class-path", "hook.options")) {
            Path options = image.app.resolve(file);
            Files.writeString(options, image.inPlace(Files.readString(options)));
        }
        return image;
    }

    void layOut(String architecture, Path to) throws IOException, InterruptedException {
        run(
                JAVA,
                "-cp",
                release + "/image/*",
                ImageRoot.class.getName(),
                release.toString(),
                to.toString(),
                architecture);
    }

    /** Returns the command of the Dockerfile's {@code ENTRYPOINT}. */
    public List<String> entryPoint() throws IOException {
        String dockerfile = Files.readString(release.resolve("Dockerfile"));
        List<String> line = new ArrayList<>(List.of(JAVA));
        Pattern.compile("\"([^\"]+)\"")
                .matcher(dockerfile.substring(dockerfile.indexOf("ENTRYPOINT [\"java\"")))
                .results()
                .skip(1)
                .forEach(word -> line.add(inPlace(word.group(1))));
        return line;
    }

    /** Returns the variables of the Dockerfile's last {@code ENV}. */
    public Map<String, String> environment() throws IOException {
        String dockerfile = Files.readString(release.resolve("Dockerfile"));
        String line = dockerfile
                .substring(dockerfile.lastIndexOf("\nENV ") + "\nENV ".length())
                .lines()
                .findFirst()
                .orElseThrow();
        return Stream.of(line.split(" "))
                .map(pair -> pair.split("=", 2))
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
    }

    /** Returns the command that starts {@code kvctl} or {@code gateway}. */
    public List<String> command(String program, String... arguments) {
        return Stream.concat(Stream.of(JAVA, "@" + app.resolve(program)), Stream.of(arguments))
                .toList();
    }

    private String inPlace(String text) {
        return text.replace("/app/", app + "/");
    }

    private static void run(String... line) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(line).redirectErrorStream(true).start();
        String output = process.inputReader().lines().collect(Collectors.joining("\n"));
        assertThat(process.waitFor())
                .as("%s printed: %s", List.of(line), output)
                .isZero();
    }
}
