package io.ratiskv.cli.bulk;

import java.util.ArrayList;
import java.util.List;

/**
 * The documents of a properties file, as Spring Boot splits it. A line {@code #---} or {@code !---} separates them,
 * unless it continues a value, directly follows a comment with the same first character, or has a comment before the
 * next setting.
 *
 * @param texts has several elements, of which the first may be empty, if the file has a line in that form
 * @param ignoredLines the numbers of such lines that stand between two settings, but do not separate them
 */
record PropertiesDocuments(List<String> texts, List<Integer> ignoredLines) {
    static PropertiesDocuments split(String file) {
        List<String> texts = new ArrayList<>();
        List<Integer> ignoredLines = new ArrayList<>();
        StringBuilder text = new StringBuilder();
        boolean hasSeparator = false;
        boolean separates = false;
        boolean continues = false;
        char commentAbove = ' ';
        int separatorLine = 0;
        int number = 0;
        for (String line : file.lines().toList()) {
            number++;
            String content = line.replaceFirst("^[ \t\f]+", "");
            if (!continues && (content.startsWith("#") || content.startsWith("!"))) {
                boolean isSeparator = line.matches("[#!]---[ \t\f]*");
                hasSeparator |= isSeparator;
                separatorLine = isSeparator ? number : separatorLine;
                separates = isSeparator && content.charAt(0) != commentAbove;
                commentAbove = separates ? commentAbove : content.charAt(0);
                continue;
            }
            commentAbove = ' ';
            if (continues || !content.isEmpty()) {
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
