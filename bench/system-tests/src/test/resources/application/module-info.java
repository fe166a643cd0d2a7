/** The application of LibraryUseTest. It requires the names that Java derives from the jars of 0.3.0. */
@SuppressWarnings("requires-automatic")
module app
{
    requires belay.client;
    requires belay.fanout;
    requires belay.files;
    requires belay.kv.client;
    requires belay.node;
    requires belay.runner;
    requires belay.testkit;
}
