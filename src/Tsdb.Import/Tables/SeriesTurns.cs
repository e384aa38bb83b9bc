namespace Tsdb.Import.Tables;

/// <summary>Lets the imports into the same series take turns, so that each sees the rows of the one before. Thread-safe.</summary>
internal sealed class SeriesTurns
{
    private readonly SemaphoreSlim[] _stripes = [.. Enumerable.Range(0, 1024).Select(_ => new SemaphoreSlim(1))];

    /// <summary>Waits for the turn of some series, which lasts until the result is first disposed.</summary>
    public async Task<IDisposable> WaitAsync(int seriesHash, CancellationToken cancellationToken)
    {
        SemaphoreSlim stripe = _stripes[(uint)seriesHash % _stripes.Length];
        await stripe.WaitAsync(cancellationToken).ConfigureAwait(false);
        return new Turn(stripe);
    }

    private sealed class Turn(SemaphoreSlim stripe) : IDisposable
    {
        private int _isOver;

        public void Dispose()
        {
            if (Interlocked.Exchange(ref _isOver, 1) == 0)
            {
                stripe.Release();
            }
        }
    }
}
