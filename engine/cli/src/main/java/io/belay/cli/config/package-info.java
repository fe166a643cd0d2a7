/**
 * What {@code belay config} says of settings.
 * <p>
 * Where to begin: {@code KnownKeys} joins the meanings of {@code meanings.txt} with what the code that reads each key has said of
 * its default and range. {@code ValuesInEffect} is what a file comes to, {@code Differences} holds two of those together.
 */
package io.belay.cli.config;
