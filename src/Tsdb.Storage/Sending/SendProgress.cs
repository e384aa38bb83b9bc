using Tsdb.Model.Time;
using Tsdb.Storage.Replication;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Storage.Sending;

/// <summary>The position of a sender, which remote write and forwarding share. Safe for concurrent use.</summary>
/// <remarks>It retains the WAL from the position that was last saved, where a restart resumes.</remarks>
internal sealed class SendProgress : IDisposable
{
    /// <summary>How long a sender may retain the WAL before it calls <see cref="Defer"/>, as for a replica.</summary>
    public static readonly TimeSpan MaxLag = TimeSpan.FromHours(1);

    private readonly Lock _gate = new(); // guards the fields below
    private readonly WalSource _wal;
    private IReadOnlyList<IDisposable> _holds = [];
    private volatile SendPosition _position;
    private bool _isDisposed;

    /// <summary>Starts at a position that <see cref="Fits"/>.</summary>
    public SendProgress(WalSource wal, SendPosition position)
    {
        (_wal, _position) = (wal, position);
        Retain(position.Wal);
    }

    public SendPosition Position => _position;

    /// <summary>Returns false for a position in a WAL that has lost records, or has been replaced.</summary>
    public static bool Fits(WalSource wal, SendPosition position) => position.Wal is not { } from || (from.Count == wal.Ends.Length && !wal.Lacks(from));

    public void Update(Func<SendPosition, SendPosition> change)
    {
        lock (_gate)
        {
            SendPosition next = change(_position);
            if (next.Wal is null || _position.Wal is null)
            {
                Retain(next.Wal);
            }

            _position = next;
        }
    }

    /// <summary>Releases the WAL before a position. Call it also if saving failed: a full disk needs the space, and a crash only causes repetition.</summary>
    public void OnSaved(SendPosition saved)
    {
        lock (_gate)
        {
            Retain(_position.Wal is null ? null : saved.Wal ?? _position.Wal);
        }
    }

    /// <summary>Starts at the end of the WAL, and owes all stored samples from a timestamp on.</summary>
    public async Task AttachAsync(long fromNs, long nowNs, CancellationToken cancellationToken)
    {
        IReadOnlyList<IDisposable> holds = _wal.Hold(from: null);
        try
        {
            WalPosition[] cut = await _wal.CutAsync(cancellationToken).ConfigureAwait(false);
            Defer([new CoveredRange(SeriesCover.All, new TimeRange(fromNs, long.MaxValue))], cut, nowNs);
        }
        finally
        {
            holds.ToList().ForEach(hold => hold.Dispose());
        }
    }

    /// <summary>Skips the WAL up to positions, and owes the footprint of what was skipped.</summary>
    /// <param name="footprint">Covers the samples up to those positions that were not sent.</param>
    /// <param name="to">The positions.</param>
    /// <param name="readNs">A time before which all writes precede them.</param>
    public void Defer(IEnumerable<CoveredRange> footprint, WalPosition[] to, long readNs) =>
        Update(position => position with { Wal = to, TimeNs = readNs, Owed = position.Owed.With(footprint), OwedSinceNs = position.SentBeforeNs });

    /// <summary>Records that the owed samples of a range were read after the last <see cref="Defer"/> that overlaps it, and have been sent.</summary>
    public void Complete(TimeRange range) => Update(position => position with { Owed = position.Owed.Without(range) });

    /// <summary>Releases a WAL that cannot be read. The sender must attach again.</summary>
    public void LeaveWal() => Update(position => position.Wal is null ? position : position.ByTime());

    public void Dispose()
    {
        lock (_gate)
        {
            Retain(null);
            _isDisposed = true;
        }
    }

    private void Retain(IReadOnlyList<WalPosition>? from)
    {
        IReadOnlyList<IDisposable> former = _holds;
        _holds = from is null || _isDisposed ? [] : _wal.Hold(from);
        foreach (IDisposable hold in former)
        {
            hold.Dispose();
        }
    }
}
