/**
 * Tests of invalid input and damaged storage. An error must name the field or file at fault and say
 * what was expected, without a stack trace. Unless a test says otherwise, the namespace and the
 * stores are unchanged afterwards. The tests in this package run the real command line, or send
 * bytes to a real master.
 *
 * <p>Each case has one test, in any module, with the tag {@code bad-input:CASE} on the line
 * directly above its method. {@code scripts/check bad-input} runs all of them. In a test's Javadoc,
 * text in double quotes is part of the message, and a word such as PATH stands for a value.
 */
package io.cadastre.server.badinput;
