/**
 * The service provider interface for adding targets to {@code belay replay}. Begin reading at
 * {@link io.belay.journal.tools.ReplayTargetProvider}, whose implementations are found by {@link java.util.ServiceLoader}.
 * <p>
 * The subpackages read and verify a journal without a running node, and never write to it.
 */
package io.belay.journal.tools;
