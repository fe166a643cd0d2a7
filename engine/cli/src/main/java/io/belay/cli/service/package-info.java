/** The commands that run a node, a media driver or a coordinator, and {@code belay link}. */
package io.belay.cli.service;
