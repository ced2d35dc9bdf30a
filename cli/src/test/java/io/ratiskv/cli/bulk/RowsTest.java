package io.ratiskv.cli.bulk;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.ratiskv.cli.text.TextInput;
import io.ratiskv.client.Bytes;
import io.ratiskv.client.KeyValue;
import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

final class RowsTest {
    private static final KeyMapping BY_CODE = new KeyMapping("c/", List.of("code"), "/", Optional.empty());

    @Test
    void csv_rows_become_json_objects_with_string_fields() throws IOException {
        String csv = "code,name\r\nCH,\"Swiss \"\"Confederation\"\"\"\r\n\r\nLI,\"a,\nb\"\n";
        assertThat(rows(SourceFormat.CSV, csv, "", BY_CODE))
                .containsExactly(
                        "c/CH={\"code\":\"CH\",\"name\":\"Swiss \\\"Confederation\\\"\"}",
                        "c/LI={\"code\":\"LI\",\"name\":\"a,\\nb\"}");
    }

    @Test
    void the_format_is_detected_from_the_file_name() {
        assertThat(SourceFormat.ofName("dir.csv/all.JSONL")).contains(SourceFormat.JSONL);
        assertThat(SourceFormat.ofName("application.yml")).contains(SourceFormat.YAML);
        for (String name : List.of(".env", "shop/.env.local", "C:\\shop\\.env.example", "shop.env")) {
            assertThat(SourceFormat.ofName(name)).as(name).contains(SourceFormat.ENV);
        }
        assertThat(SourceFormat.ofName("my.environment")).isEmpty();
    }

    @Test
    void csv_mistakes_are_reported_with_their_line() {
        refused(SourceFormat.CSV, "code,name\nCH\n", "line 2: has 1 fields, but the header has 2");
        refused(SourceFormat.CSV, "code\n\"CH\n", "line 2: a quoted field is not closed before the end of the file");
        refused(SourceFormat.CSV, "code\n\"CH\"x\n", "line 2: a closing quote is followed by 'x' instead of ','");
        refused(
                SourceFormat.CSV,
                "",
                "line 1: the file is empty; it must start with a line of field names (or use --no-header)");
        refused(
                SourceFormat.CSV,
                "name\nx\n",
                "line 1: none of the first 20 lines has the fields code (case-sensitive), separated by commas, semicolons, tabs or |."
                        + " The first line is: name (--separator, --no-header)");
        refused(SourceFormat.CSV, "code,n,n\nCH,1,2\n", "line 1: several columns are named 'n': rename all but one");
        refused(SourceFormat.CSV, "code\nCH,x\n", "line 2: field 2 has no name: the header has 1 fields");
    }

    @Test
    void csv_dialects_of_spreadsheets_and_editors_are_read_identically() throws IOException {
        List<String> expected = List.of("c/CH={\"code\":\"CH\",\"name\":\"Zürich\"}");
        for (String table : List.of(
                "code,name\nCH,Zürich\n",
                "code;name\r\nCH;Zürich\r\n",
                "code\tname\rCH\tZürich\r",
                "sep=;\ncode;name\nCH;Zürich",
                "Countries of the world\n\ncode,name\nCH,Zürich\n",
                "Countries, 2026;;;\n;;;\n code ;name;;\nCH;Zürich;;\n;;;\n",
                "code, name\nCH, Zürich\n   \n",
                "\"code\", \"name\"\n\"CH\", \"Zürich\"\n",
                "\"code\",\"name\"\n\"CH\",\"Zürich\"\n,\n")) {
            assertThat(rows(SourceFormat.CSV, table, "", BY_CODE)).as(table).isEqualTo(expected);
        }
    }

    @Test
    void one_unnamed_csv_column_is_accepted_and_a_second_is_rejected() throws IOException {
        assertThat(rows(SourceFormat.CSV, ",code,name,\n0,CH,Bern,\n1,LI,Vaduz,\n", "", BY_CODE))
                .containsExactly(
                        "c/CH={\"\":\"0\",\"code\":\"CH\",\"name\":\"Bern\"}",
                        "c/LI={\"\":\"1\",\"code\":\"LI\",\"name\":\"Vaduz\"}");
        refused(SourceFormat.CSV, ",,code\n0,0,CH\n", "line 2: field 2 has no name: the header has 1 fields");
    }

    @Test
    void spaces_around_a_field_stay_in_the_value_and_are_no_part_of_the_key() throws IOException {
        assertThat(rows(SourceFormat.CSV, "code,name\nCH , Bern\n", "", BY_CODE))
                .containsExactly("c/CH={\"code\":\"CH \",\"name\":\" Bern\"}");
    }

    @Test
    void duplicate_or_unnamed_columns_are_accepted_if_they_are_not_used() throws IOException {
        KeyMapping names = new KeyMapping("", List.of("code"), "/", Optional.of("name"));
        assertThat(rows(SourceFormat.CSV, "code,note,name,note,\nCH,a,Bern,b,c\n", "", names))
                .containsExactly("CH=Bern");
        refused(
                SourceFormat.CSV,
                "code,note,note\nCH,a,b\n",
                "line 1: several columns are named 'note': rename all but one");
    }

    @Test
    void columns_without_a_header_are_numbered() throws IOException {
        KeyMapping mapping = new KeyMapping("", List.of("1"), "/", Optional.of("3"));
        try (RowSource rows = SourceFormat.CSV.open(
                new StringReader("CH;x;Bern\n"),
                new SourceFormat.Details("", Optional.of(';'), false, ".", Set.of()),
                mapping)) {
            assertThat(rows.next()).contains(new SourceRow(Bytes.of("CH"), Bytes.of("Bern"), 1));
        }
    }

    @Test
    void yaml_properties_json_and_env_settings_are_flattened_to_keys_with_literal_values() throws IOException {
        KeyMapping settings = new KeyMapping("app/", List.of(), "/", Optional.empty());
        List<String> expected = List.of("app/db.url=jdbc:x", "app/db.pool=010", "app/flags[0]=no", "app/flags[1]=b c");
        assertThat(rows(
                        SourceFormat.YAML,
                        "db:\n  url: jdbc:x\n  pool: 010 # eight?\nflags: [no, 'b c']\n",
                        "",
                        settings))
                .isEqualTo(expected);
        assertThat(rows(
                        SourceFormat.PROPERTIES,
                        "# pool\ndb.url = jdbc:x\ndb.pool=010\nflags[0]=no\nflags[1]=b \\\n   c\n",
                        "",
                        settings))
                .isEqualTo(expected);
        assertThat(rows(
                        SourceFormat.MAP,
                        "{\"db\":{\"url\":\"jdbc:x\",\"pool\":\"010\"},\"flags\":[\"no\",\"b c\"]}",
                        "",
                        settings))
                .isEqualTo(expected);
        assertThat(rows(
                        SourceFormat.ENV,
                        "# shop\nexport DB_URL=jdbc:x # local\nNAME='a # b'\nEMPTY=\nTWO=\"x y\"\n",
                        "",
                        settings))
                .containsExactly("app/DB_URL=jdbc:x", "app/NAME=a # b", "app/EMPTY=", "app/TWO=x y");
        assertThat(rows(SourceFormat.YAML, "a: ~\nb: null\nc:\nd: 'null'\nnew: now\n", "", settings))
                .containsExactly("app/a=", "app/b=", "app/c=", "app/d=null", "app/new=now");
        assertThat(rows(SourceFormat.ENV, "A=\"x \\\" y\" # it's\nB='' \n", "", settings))
                .containsExactly("app/A=x \" y", "app/B=");
        String afterQuote =
                "line 1: a quoted value must end with its closing quote, optionally followed by a # comment";
        refused(SourceFormat.ENV, "NAME=\"John\" Smith\n", afterQuote);
        refused(SourceFormat.ENV, "NAME='John\n", afterQuote);
        assertThat(rows(
                        SourceFormat.ENV,
                        "KEY=\"-----BEGIN\\nabc\\n\"\nPEM='-----BEGIN\n#abc\n' # two lines\r\nDIR=\"C:\\\\temp\\x\"\nA=#1\n",
                        "",
                        settings))
                .containsExactly(
                        "app/KEY=-----BEGIN\nabc\n", "app/PEM=-----BEGIN\n#abc\n", "app/DIR=C:\\temp\\x", "app/A=#1");
        refused(SourceFormat.YAML, "a: 1\nb: [\n", "line 3: expected the node content, but found '<stream end>'");
        refused(SourceFormat.ENV, "A=1\nnonsense\n", "line 2: 'nonsense' is not NAME=VALUE");
        assertThat(rows(
                        SourceFormat.JSON,
                        "{\"feature.x\":true,\"db\":\"y\"}",
                        "",
                        new KeyMapping("", List.of("@name"), "/", Optional.empty())))
                .containsExactly("feature.x=true", "db=y");
    }

    @Test
    void profile_specific_settings_apply_only_if_the_profile_is_active() throws IOException {
        String yaml = """
            port: 1
            ---
            spring.config.activate.on-profile: docker
            port: 2
            ---
            spring:
              profiles: [default, dev]
            host: a
            ---
            spring.profiles: '!docker'
            local: yes
            """;
        String properties = """
            port=1
            #---
            spring.config.activate.on-profile=docker
            port=2
            #---
            spring.profiles=default, dev
            host=a
            #---
            spring.profiles=!docker
            local=yes
            """;
        for (SourceFormat format : List.of(SourceFormat.YAML, SourceFormat.PROPERTIES)) {
            String text = format == SourceFormat.YAML ? yaml : properties;
            assertThat(profiled(format, text)).containsExactly("port=1", "host=a", "local=yes");
            assertThat(profiled(format, text, "docker")).containsExactly("port=1", "port=2");
            assertThat(profiled(format, "spring.profiles: dev\nport: 3\n", "dev"))
                    .as("the only document of a file")
                    .containsExactly("spring.profiles=dev", "port=3");
            assertThatThrownBy(() -> profiled(format, "spring.profiles: dev\nport: 3\n", "prod"))
                    .hasMessageContaining("all settings are for other profiles (dev)");
        }
    }

    @Test
    void a_hash_in_an_env_file_starts_a_comment_only_after_a_space() throws IOException {
        assertThat(profiled(SourceFormat.ENV, "A=#alerts\nB=x#y\nC= # none\nD=#fff\t# white\nE=${A}\n"))
                .containsExactly("A=#alerts", "B=x#y", "C=", "D=#fff", "E=${A}");
    }

    @Test
    void settings_that_would_lose_a_value_are_refused() throws IOException {
        String scalar = " is one text, not settings: write 'name: value', with a space after the colon";
        refused(SourceFormat.YAML, "a:1\nb:2\n", "document 1" + scalar);
        refused(SourceFormat.YAML, "a: 1\n---\nb=2\n", "document 2" + scalar);
        refused(SourceFormat.YAML, "'': 1\n", "a setting has an empty name");
        refused(SourceFormat.MAP, "{\"\": 1}", "a setting has an empty name");
        refused(
                SourceFormat.YAML,
                "a: !!binary AAEC\n",
                "the value of a is not text: remove its tag, such as !!binary");
        refused(
                SourceFormat.PROPERTIES,
                "a=C:\\users\n",
                "a \\u is not followed by four hexadecimal digits: write a backslash as \\\\");
        assertThat(profiled(SourceFormat.YAML, "---\n# empty\n---\na: 1\n---\n"))
                .containsExactly("a=1");
    }

    @Test
    void a_variable_in_an_included_profile_is_refused_if_it_could_select_a_document() throws IOException {
        String include = "spring.profiles.include: ${STAGE}\n---\n";
        assertThatThrownBy(() -> profiled(SourceFormat.YAML, include + "spring.config.activate.on-profile: dev"))
                .isInstanceOf(BadRowException.class)
                .hasMessageContaining("name the profile with --profile");
        assertThat(profiled(SourceFormat.YAML, include + "a: 1")).contains("a=1");
    }

    @Test
    void a_condition_that_cannot_be_evaluated_is_refused() throws IOException {
        String on = "spring.config.activate.on-";
        Map<String, String> problems = Map.of(
                on + "profiles: dev", "cannot be evaluated",
                on + "cloud-platform: kubernetes", "cannot be evaluated",
                on + "profile: ${STAGE}", "has a variable",
                on + "profile: a & b | c", "is malformed",
                on + "profile: a & !!b", "is malformed",
                on + "profile: (a", "is malformed",
                on + "profile: a &", "is malformed",
                on + "profile: " + "(".repeat(100_000), "is malformed",
                on + "profile: default\nspring.profiles.include: a", "is in a document for a profile");
        for (Map.Entry<String, String> problem : problems.entrySet()) {
            assertThatThrownBy(() -> profiled(SourceFormat.YAML, "a: 1\n---\n" + problem.getKey()))
                    .isInstanceOf(BadRowException.class)
                    .hasMessageContaining(problem.getValue());
            assertThatThrownBy(() -> profiled(SourceFormat.YAML, problem.getKey()))
                    .hasMessageContaining(problem.getValue());
        }
    }

    @Test
    void the_time_to_expand_groups_of_profiles_is_linear() {
        // Quadratic work would take many minutes.
        int groups = 20_000;
        StringBuilder file = new StringBuilder();
        for (int i = 0; i < groups; i++) {
            file.append("spring.profiles.group.p%d=p%d\n".formatted(i, i + 1));
        }
        file.append("#---\nspring.config.activate.on-profile=p" + groups + "\na=1\n");

        assertThat(assertTimeoutPreemptively(TIMEOUT, () -> profiled(SourceFormat.PROPERTIES, file.toString(), "p0")))
                .endsWith("a=1");
    }

    @Test
    void the_profile_that_a_file_activates_for_developers_is_loaded_only_on_request() throws IOException {
        for (String choice : List.of("active=dev", "active=${STAGE:dev}", "default=dev")) {
            String setting = "spring.profiles." + choice;
            String file = setting + "\n#---\nspring.config.activate.on-profile=dev\na=1\n";

            assertThatThrownBy(() -> profiled(SourceFormat.PROPERTIES, file))
                    .hasMessageContaining("name the profiles with --profile");
            assertThat(profiled(SourceFormat.PROPERTIES, file, "default")).containsExactly(setting);
            assertThat(profiled(SourceFormat.PROPERTIES, file, "dev")).containsExactly(setting, "a=1");
        }
    }

    private static List<String> profiled(SourceFormat format, String text, String... profiles) throws IOException {
        return rows(
                format,
                text,
                new SourceFormat.Details("", Optional.empty(), true, ".", Set.of(profiles)),
                new KeyMapping("", List.of(), "/", Optional.empty()));
    }

    @Test
    void yaml_that_is_not_utf_8_is_rejected_with_its_line() {
        byte[] windows = "a: 1\ntown: Z\u00fcrich\n".getBytes(java.nio.charset.StandardCharsets.ISO_8859_1);
        assertThatThrownBy(() -> SourceFormat.YAML.open(
                        TextInput.open(new java.io.ByteArrayInputStream(windows), Optional.empty()),
                        SourceFormat.Details.USUAL,
                        BY_CODE))
                .isInstanceOf(TextInput.UndecodableException.class)
                .hasMessageStartingWith("line 2: this is not UTF-8 text");
        assertThatThrownBy(() -> rows(SourceFormat.YAML, "a: \u0001\n", "", BY_CODE))
                .isInstanceOf(BadRowException.class);
    }

    @Test
    void etcd_and_consul_exports_are_decoded_without_keys_bound_to_a_lease_or_session() throws IOException {
        KeyMapping all = new KeyMapping("", List.of(), "/", Optional.empty());
        assertThat(rows(
                        SourceFormat.CONSUL,
                        "[{\"key\":\"app/x\",\"flags\":0,\"value\":\"dHJ1ZQ==\"},{\"key\":\"app/\",\"value\":\"\"}]",
                        "",
                        all))
                .containsExactly("app/x=true", "app/=");
        String etcd = "{\"header\":{},\"kvs\":[{\"key\":\"YQ==\",\"value\":\"MQ==\",\"lease\":7},"
                + "{\"key\":\"Yw==\",\"value\":\"MQ==\",\"lease\":\"123\"},"
                + "{\"key\":\"ZA==\",\"value\":\"MQ==\",\"lease\":\"0\"},"
                + "{\"key\":\"Yg==\",\"value\":\"Mg==\"}],\"count\":4}";
        assertThat(rows(SourceFormat.ETCD, etcd, "", all)).containsExactly("d=1", "b=2");
        String consulOverHttp = "[{\"LockIndex\":1,\"Key\":\"lock\",\"Value\":\"MQ==\",\"Session\":\"ee43c2cf\"},"
                + "{\"LockIndex\":0,\"Key\":\"app/\",\"Value\":null},{\"Key\":\"app/x\",\"Value\":\"MQ==\",\"Session\":\"\"}]";
        assertThat(rows(SourceFormat.CONSUL, consulOverHttp, "", all)).containsExactly("app/=", "app/x=1");
        refused(
                SourceFormat.ETCD,
                "{\"header\":{\"revision\":7}}",
                "line 1: this is not the output of 'etcdctl get --prefix KEY -w json', or that command found no keys");
        refused(SourceFormat.ETCD, etcd + etcd, "line 1: expected the end of the input but found '{'");
    }

    @Test
    void the_flags_of_consul_are_reported_for_the_keys_that_are_loaded_without_them() throws IOException {
        String export = """
                [{"key":"a","flags":0}, {"Key":"lock","Flags":7,"Session":"ee"},
                 {"key":"b","flags":18446744073709551615}, {"Key":"c","Flags":1}]""";
        try (RowSource rows = SourceFormat.CONSUL.open(new StringReader(export), SourceFormat.Details.USUAL, BY_CODE)) {
            assertThat(rows.next()).isPresent();
            assertThat(rows.notes()).isEmpty();
            assertThat(List.of(rows.next(), rows.next())).allMatch(Optional::isPresent);
            assertThat(rows.notes())
                    .containsExactly(
                            "skipped keys that belong to a lease or session of the other store: 1",
                            "keys loaded without their Consul flags, which ratis-kv does not store: 2; the first is 'b'");
        }
    }

    @Test
    void a_row_with_too_many_parts_is_rejected_before_it_exhausts_memory() {
        String parts = "1,".repeat(2_000_000);
        assertThatThrownBy(() -> rows(SourceFormat.JSONL, "{\"code\":\"a\",\"v\":[" + parts + "1]}", "", BY_CODE))
                .hasMessageContaining("line 1: a row has more than 1048576 parts");
    }

    @Test
    void json_rows_are_found_in_lines_arrays_and_objects() throws IOException {
        String row = "{\"code\":\"CH\",\"pop\":8.70}";
        String expected = "c/CH=" + row;
        assertThat(rows(SourceFormat.JSONL, row + "\n\n" + row, "", BY_CODE)).containsExactly(expected, expected);
        assertThat(rows(SourceFormat.JSON, "[ " + row + " ]", "", BY_CODE)).containsExactly(expected);
        assertThat(rows(SourceFormat.JSON, "{\"v\":[1],\"data\":{\"all\":{\"x\":" + row + "}}}", "data/all", BY_CODE))
                .containsExactly(expected);
        assertThat(rows(SourceFormat.JSON, row + "\n" + row + "\n", "", BY_CODE))
                .containsExactly(expected, expected);
        assertThat(rows(SourceFormat.JSONL, "[" + row + ",\n" + row + "]", "", BY_CODE))
                .containsExactly(expected, expected);
        assertThat(rows(SourceFormat.JSON, "{\"all\":[" + row + "],\"more\":{\"x\":[1,\"}\"]}}", "all", BY_CODE))
                .containsExactly(expected);
        assertThat(rows(SourceFormat.JSON, "[]", "", BY_CODE)).isEmpty();
        assertThat(rows(SourceFormat.JSONL, "", "", BY_CODE)).isEmpty();
    }

    @Test
    void keys_can_be_made_of_several_fields_or_the_name_of_the_row() throws IOException {
        KeyMapping mapping = new KeyMapping("", List.of("@name", "n"), ":", Optional.of("v"));
        assertThat(rows(SourceFormat.JSON, "{\"a\":{\"n\":1,\"v\":\"x\"},\"b\":{\"n\":2,\"v\":[true]}}", "", mapping))
                .containsExactly("a:1=x", "b:2=[true]");
    }

    @Test
    void json_mistakes_are_reported_with_their_line() {
        refused(
                SourceFormat.JSONL,
                "{\"code\":\"CH\"}\n5",
                "line 2: a row must be a JSON object with named fields, is 5");
        refused(
                SourceFormat.JSONL,
                "{\"code\":null}",
                "line 1: field 'code' must be a non-empty string or a number to be part of the key, but is null");
        refused(
                SourceFormat.JSON,
                "[{\"code\":\"CH\"}]\n[{\"code\":\"LI\"}]",
                "line 2: expected the end of the input but found '['");
        refused(
                SourceFormat.JSON,
                "{\"code\":\"CH\"}",
                "line 1: 'code' is \"CH\", not a row with named fields; is the whole object one row (--format jsonl), or"
                        + " are these settings (--format map)?");
        refused(SourceFormat.MAP, "{\"a\":1,\n\"a\":2}", "line 2: an object has the field 'a' twice");
        refused(
                SourceFormat.JSON,
                "[{\"code\":\"CH\"}\n{}]",
                "line 2: Unexpected character ('{' (code 123)): was expecting comma to separate Array entries");
    }

    @Property(tries = 200)
    void any_keys_and_values_round_trip_through_a_dump(@ForAll List<byte[]> contents) throws IOException {
        StringBuilder dump = new StringBuilder();
        List<String> expected = new ArrayList<>();
        for (byte[] content : contents) {
            Bytes bytes = Bytes.of(content);
            dump.append(Dump.line(new KeyValue(bytes, bytes, 1, 1, 1, 0))).append('\n');
            expected.add(bytes + "=" + bytes);
        }
        dump.append(Dump.trailer(contents.size(), 7)).append('\n');
        List<String> read = new ArrayList<>();
        try (RowSource source = Dump.rows(new StringReader(dump.toString()))) {
            for (var row = source.next(); row.isPresent(); row = source.next()) {
                read.add(row.get().key() + "=" + row.get().value());
            }
        }
        assertThat(read).isEqualTo(expected);
    }

    @Test
    void a_dump_that_was_cut_off_is_refused() {
        String line = "{\"key\":\"a\",\"value\":\"1\"}\n";
        refused(
                SourceFormat.DUMP,
                line,
                "line 2: the dump is truncated: its last line, which holds the key count, is missing");
        refused(
                SourceFormat.DUMP,
                line + Dump.trailer(2, 9),
                "line 2: the dump is incomplete: it has 1 keys, but its last line states {\"keys\":2,\"revision\":9}");
        refused(SourceFormat.DUMP, "{\"x\":1}", "line 1: not a line of a dump: there is neither 'key' nor 'keyBase64'");
    }

    private static List<String> rows(SourceFormat format, String text, String at, KeyMapping mapping)
            throws IOException {
        return rows(format, text, new SourceFormat.Details(at, Optional.empty(), true, ".", Set.of()), mapping);
    }

    private static List<String> rows(SourceFormat format, String text, SourceFormat.Details details, KeyMapping mapping)
            throws IOException {
        List<String> rows = new ArrayList<>();
        try (RowSource source = format.open(new StringReader(text), details, mapping)) {
            for (var row = source.next(); row.isPresent(); row = source.next()) {
                rows.add(row.get().key().utf8() + "=" + row.get().value().utf8());
            }
        }
        return rows;
    }

    private static void refused(SourceFormat format, String text, String problem) {
        assertThatThrownBy(() -> rows(format, text, "", BY_CODE)).hasMessage(problem);
    }
}
