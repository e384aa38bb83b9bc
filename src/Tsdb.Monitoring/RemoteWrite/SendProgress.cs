using Tsdb.Storage.Replication;

namespace Tsdb.Monitoring.RemoteWrite;

/// <summary>The current position of an endpoint, which retains the WAL from there. It outlasts changes of the configuration. Safe for concurrent use.</summary>
internal sealed class SendProgress : IDisposable
{
    private readonly Lock _gate = new(); // guards both fields below
    private readonly WalSource _wal;
    private IReadOnlyList<IDisposable> _holds = [];
    private volatile SendPosition _position;

    /// <summary>Starts at a position.</summary>
    public SendProgress(WalSource wal, SendPosition position)
    {
        _wal = wal;
        _position = position with { Wal = null };
        Update(_ => position);
    }

    public SendPosition Position => _position;

    public void Update(Func<SendPosition, SendPosition> change)
    {
        lock (_gate)
        {
            SendPosition next = change(_position);
            if (!ReferenceEquals(next.Wal, _position.Wal))
            {
                Retain(next.Wal is null ? [] : _wal.Hold(next.Wal));
            }

            _position = next;
        }
    }

    /// <summary>Releases the WAL, and continues with the stored samples by time.</summary>
    public void LeaveWal() => Update(position => position.Wal is null ? position : position.ByTime());

    public void Dispose()
    {
        lock (_gate)
        {
            Retain([]);
        }
    }

    private void Retain(IReadOnlyList<IDisposable> holds)
    {
        foreach (IDisposable hold in _holds)
        {
            hold.Dispose();
        }

        _holds = holds;
    }
}
