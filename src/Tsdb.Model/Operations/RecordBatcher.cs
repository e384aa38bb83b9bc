using System.Diagnostics.CodeAnalysis;
using Tsdb.Model.Duplicates;
using Tsdb.Model.Records;

namespace Tsdb.Model.Operations;

/// <summary>Stores a batch, which stays valid until the task completes.</summary>
internal delegate Task LineSink(RecordBatch batch, CancellationToken cancellationToken);

/// <summary>Writes one sequence of records in batches. It fills a batch while the one before is stored, and reads no further ahead.</summary>
internal sealed class RecordBatcher<[DynamicallyAccessedMembers(ApiArguments.RecordMembers)] T>(
    TsdbWriteOptions options, string database, WriteClock clock, RecordNames names, int maxBatchBytes, LineSink sink)
{
    // The source may be a channel, which cannot give the records back that were taken from it.
    private static readonly TimeSpan CancellationGrace = TimeSpan.FromSeconds(5);

    private readonly RecordBatch _overflow = new();
    private RecordBatch _open = new();
    private RecordBatch _inFlight = new();
    private Task _storing = Task.CompletedTask;
    private CancellationToken _abandoned;

    /// <summary>True if the sink takes <see cref="RecordRow"/>s, and not line protocol.</summary>
    public bool SendsRows { get; init; }

    /// <summary>Completes when all records are stored. If it fails or is canceled, the records that it has taken are stored first.</summary>
    public async Task WriteAsync(IAsyncEnumerable<T> records, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(records);
        RuleChoice.Checked(options.Duplicates, nameof(options));
        cancellationToken.ThrowIfCancellationRequested();
        using var grace = new CancellationTokenSource();
        using CancellationTokenRegistration onCancel = cancellationToken.Register(() => grace.CancelAfter(CancellationGrace));
        _abandoned = grace.Token;
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        try
        {
            IAsyncEnumerator<T> source = records.GetAsyncEnumerator(stop.Token);
            await using (source.ConfigureAwait(false))
            {
                for (long index = 0; await MoveNextAsync(source, stop).ConfigureAwait(false); index++)
                {
                    using RecordLine line = Encode(source.Current, index);
                    if (!TryAdd(line))
                    {
                        await StartBatchAsync(stop).ConfigureAwait(false);
                        _overflow.MoveTo(_open);
                    }

                    stop.Token.ThrowIfCancellationRequested();
                }
            }
        }
        finally
        {
            // The error of a batch replaces the cancellation that it caused.
            await StartBatchAsync(stop).ConfigureAwait(false);
            await _storing.ConfigureAwait(false);
        }
    }

    private ValueTask<bool> MoveNextAsync(IAsyncEnumerator<T> source, CancellationTokenSource stop)
    {
        ValueTask<bool> next = source.MoveNextAsync();
        return next.IsCompleted ? next : new ValueTask<bool>(StoreWhileWaitingAsync(next.AsTask(), stop));
    }

    // The next record may take hours. This must not throw before it arrives, because a running enumerator cannot be disposed.
    private async Task<bool> StoreWhileWaitingAsync(Task<bool> next, CancellationTokenSource stop)
    {
        if (await Task.WhenAny(next, _storing).ConfigureAwait(false) != next && _storing.IsCompletedSuccessfully)
        {
            await StartBatchAsync(stop).ConfigureAwait(false);
        }

        return await next.ConfigureAwait(false);
    }

    private async Task StartBatchAsync(CancellationTokenSource stop)
    {
        await _storing.ConfigureAwait(false);
        if (_open.Count > 0)
        {
            (_open, _inFlight) = (_inFlight, _open);
            _storing = StoreAsync(stop);
            _open.Clear();
            _open.FirstIndex = _inFlight.FirstIndex + _inFlight.Count;
        }
    }

    private async Task StoreAsync(CancellationTokenSource stop)
    {
        try
        {
            await sink(_inFlight, _abandoned).ConfigureAwait(false);
        }
        catch
        {
            await stop.CancelAsync().ConfigureAwait(false);
            throw;
        }
    }

    private RecordLine Encode(T record, long index)
    {
        try
        {
            RecordLine line = RecordEncoder<T>.Encode(record, clock, options);
            names.Claim(line, database);
            return line;
        }
        catch (Exception error) when (error is ArgumentException or OverflowException)
        {
            throw new ArgumentException($"{StoppedAt(index)} {error.Message}", error);
        }
    }

    // Returns false if the line does not fit. It is then the only record of _overflow.
    private bool TryAdd(RecordLine line)
    {
        ReadOnlySpan<byte> bytes = SendsRows ? line.Row : line.Text;
        bool fits = bytes.Length <= maxBatchBytes - _open.Body.Length;
        (fits ? _open : _overflow).Add(bytes, line.LineCount);
        return fits;
    }

    private static string StoppedAt(long index) => $"The record at index {index} was rejected, and only those before it were written.";
}
