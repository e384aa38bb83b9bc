namespace Tsdb.Storage.Head.Shards;

/// <summary>Puts each batch into one epoch, however many shards it goes to. A reader ends the current epoch, and hides the later ones. Thread-safe.</summary>
internal sealed class WriteEpochs
{
    private readonly Lock _gate = new(); // only readers take it
    private Epoch _current = new(0, previous: null);

    /// <summary>Starts a batch, which <see cref="Epoch.Leave"/> ends. Readers wait for that, so the writer must not wait for the disk in between.</summary>
    public Epoch Enter()
    {
        while (true)
        {
            Epoch epoch = Volatile.Read(ref _current);
            epoch.Join();
            if (epoch == Volatile.Read(ref _current))
            {
                return epoch;
            }

            epoch.Leave(); // a reader has ended it, and may have found it empty
        }
    }

    /// <summary>Begins an epoch, and returns its number once the batches of all earlier ones are applied.</summary>
    public long Advance()
    {
        Epoch ended;
        lock (_gate)
        {
            ended = _current;
            Interlocked.Exchange(ref _current, new Epoch(ended.Number + 1, ended));
        }

        ended.AwaitWriters();
        return ended.Number + 1;
    }

    internal sealed class Epoch(long number, Epoch? previous)
    {
        private volatile Epoch? _previous = previous; // null once all earlier epochs are empty
        private int _writers;

        public long Number => number;

        public void Join() => Interlocked.Increment(ref _writers);

        public void Leave() => Interlocked.Decrement(ref _writers);

        /// <summary>Waits for the writers of this epoch, which has ended, and of the earlier ones.</summary>
        public void AwaitWriters()
        {
            for (Epoch? epoch = this; epoch is not null; epoch = epoch._previous)
            {
                for (var spinner = default(SpinWait); Volatile.Read(ref epoch._writers) > 0;)
                {
                    spinner.SpinOnce();
                }
            }

            _previous = null;
        }
    }
}
