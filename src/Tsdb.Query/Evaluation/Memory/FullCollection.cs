namespace Tsdb.Query.Evaluation.Memory;

/// <summary>Invokes a callback after each full GC, from the finalizer of an unreferenced object that re-registers itself for finalization.</summary>
internal sealed class FullCollection
{
    private readonly Action _onCollected;

    private FullCollection(Action onCollected) => _onCollected = onCollected;

    /// <summary>Runs after each GC that collects this object's generation.</summary>
    ~FullCollection()
    {
        if (Environment.HasShutdownStarted)
        {
            return;
        }

        if (GC.GetGeneration(this) == GC.MaxGeneration)
        {
            _onCollected();
        }

        GC.ReRegisterForFinalize(this);
    }

    /// <summary>Registers a callback for each full GC. It runs on the finalizer thread, so it must be short and must not throw.</summary>
    public static void Observe(Action onCollected) => _ = new FullCollection(onCollected);
}
