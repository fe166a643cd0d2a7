/** The test of a whole site, which {@code belay bench site} runs. */
package io.belay.site;
