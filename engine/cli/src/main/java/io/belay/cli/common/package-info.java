/** Options and helper classes that are shared by several families of commands. */
package io.belay.cli.common;
