/** The HTTP servers: {@code belay metrics} and {@code belay dashboard}. */
package io.belay.cli.web;
