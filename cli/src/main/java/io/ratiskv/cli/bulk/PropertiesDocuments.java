package io.ratiskv.cli.bulk;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The documents of a properties file, as Spring Boot splits it. A line {@code #---} or {@code !---} separates them,
 * unless it continues a value, directly follows a comment with the same first character, or has a comment before the
 * next setting.
 *
 * @param texts has several elements, of which the first may be empty, if the file has a line in that form
 * @param ignoredLines the numbers of such lines that stand between two settings, but do not separate them
 */
record PropertiesDocuments(List<String> texts, List<Integer> ignoredLines) {
    private static final Pattern INDENT = Pattern.compile("^[ \t\f]+");
    private static final Pattern SEPARATOR = Pattern.compile("[#!]---[ \t\f]*");

    static PropertiesDocuments split(String file) throws BadRowException {
        List<String> texts = new ArrayList<>();
        List<Integer> ignoredLines = new ArrayList<>();
        StringBuilder text = new StringBuilder();
        boolean hasSeparator = false;
        boolean separates = false;
        boolean continues = false;
        char commentAbove = ' ';
        int separatorLine = 0;
        int number = 0;
        int settings = 0;
        for (Iterator<String> lines = file.lines().iterator(); lines.hasNext(); ) {
            String line = lines.next();
            number++;
            String content = INDENT.matcher(line).replaceFirst("");
            if (!continues && (content.startsWith("#") || content.startsWith("!"))) {
                boolean isSeparator = SEPARATOR.matcher(line).matches();
                hasSeparator |= isSeparator;
                separatorLine = isSeparator ? number : separatorLine;
                separates = isSeparator && content.charAt(0) != commentAbove;
                commentAbove = separates ? commentAbove : content.charAt(0);
                continue;
            }
            commentAbove = ' ';
            if (continues || !content.isEmpty()) {
                settings += continues ? 0 : 1;
                Setting.checkCount(settings);
                if (separates) {
                    texts.add(text.toString());
                    text.setLength(0);
                } else if (separatorLine > 0 && !text.isEmpty()) {
                    ignoredLines.add(separatorLine);
                }
                separates = false;
                separatorLine = 0;
                text.append(line).append('\n');
                continues = line.replace("\\\\", "").endsWith("\\");
            }
        }
        if (hasSeparator && texts.isEmpty()) {
            texts.add("");
        }
        texts.add(text.toString());
        return new PropertiesDocuments(texts, ignoredLines);
    }
}
