using System.Diagnostics.CodeAnalysis;
using System.Runtime.ExceptionServices;
using Tsdb.AspNetCore.Json;
using Tsdb.AspNetCore.Queries;
using Tsdb.Embedded.JsonWriting;
using Tsdb.Query.Parallel;

namespace Tsdb.AspNetCore.Responses;

/// <summary>
/// Serializes a large result in parallel. Helper threads write pieces to memory; the request thread sends the pieces in order and writes any not yet claimed,
/// so it never needs a free thread. For a long query, the query threads write all remaining pieces and the request thread only sends.
/// </summary>
internal sealed class SharedWriting : IThreadPoolWorkItem, IAsyncDisposable
{
    private const int PointsPerPiece = 2048; // about 60 KB of text, 50 us of work
    private const int PointsPerLabels = 8;   // the cost of a label set, in points
    private const int MinPieces = 4;      // below this, waking a thread costs more than it saves
    private const int PiecesPerThread = 4;

    private readonly Lock _gate = new();
    private readonly SemaphoreSlim _changed = new(0); // signaled when a helper finishes a piece or exits
    private readonly SeriesWriter _series;
    private readonly PieceRing<SharedPiece> _ring; // guarded by _gate
    private readonly int _seriesCount;
    private readonly int _seriesPerPiece;
    private readonly RunningQuery _query;

    private SharedWriting(SeriesWriter series, int seriesCount, int seriesPerPiece, int pieceCount, RunningQuery query)
    {
        _query = query;
        _series = series;
        _seriesCount = seriesCount;
        _seriesPerPiece = seriesPerPiece;
        _ring = new PieceRing<SharedPiece>([.. Enumerable.Range(0, PiecesPerThread * Environment.ProcessorCount).Select(_ => new SharedPiece())], pieceCount);
    }

    /// <summary>Writes all series, flushing as the output grows. Small results are written inline.</summary>
    /// <param name="series">The series serializer.</param>
    /// <param name="seriesCount">The number of series.</param>
    /// <param name="pointsPerSeries">The approximate number of points per series.</param>
    /// <param name="output">The destination.</param>
    /// <param name="query">The query that produced the result.</param>
    public static async Task WriteAsync(SeriesWriter series, int seriesCount, int pointsPerSeries, JsonOutput output, RunningQuery query)
    {
        int seriesPerPiece = Math.Max(1, PointsPerPiece / (pointsPerSeries + PointsPerLabels));
        int pieceCount = (seriesCount + seriesPerPiece - 1) / seriesPerPiece;
        if (pieceCount < MinPieces)
        {
            series.Write(output, 0, seriesCount);
            return;
        }

        await using var writing = new SharedWriting(series, seriesCount, seriesPerPiece, pieceCount, query);
        for (int piece = 0; piece < pieceCount; piece++)
        {
            await writing.SendAsync(piece, output);
            await output.FlushIfLargeAsync(query.Stop);
        }
    }

    /// <summary>Runs a helper, which writes pieces until none can be claimed.</summary>
    public void Execute()
    {
        lock (_gate)
        {
            if (!_ring.TryJoin())
            {
                return;
            }
        }

        while (TryClaim(isHelper: true, out SharedPiece? piece))
        {
            QueryThread.GiveWay(_query.Stop);
            Write(piece);
            _changed.Release();
        }
    }

    /// <summary>Waits for the helpers to stop, because the result's memory is released afterwards.</summary>
    public async ValueTask DisposeAsync()
    {
        while (!HelpersHaveExited())
        {
            await _changed.WaitAsync();
        }

        _changed.Dispose();
        foreach (SharedPiece piece in _ring.Slots)
        {
            piece.Text?.Dispose();
        }
    }

    private async ValueTask SendAsync(int index, JsonOutput output)
    {
        bool isLong = _query.IsLong();
        if (!IsLeftToHelper(index, isLong))
        {
            Write(output, index);
            return;
        }

        SharedPiece piece = _ring[index];
        while (!piece.Has(index))
        {
            if (!isLong && TryClaim(isHelper: false, out SharedPiece? other))
            {
                Write(other);
            }
            else
            {
                await _changed.WaitAsync(_query.Stop);
            }
        }

        piece.Failure?.Throw();
        output.Raw(piece.Text!.Memory.Span);
    }

    // Returns true if another thread writes the next piece to send; otherwise the caller has now claimed it.
    private bool IsLeftToHelper(int index, bool isLong)
    {
        bool needsHelper, isLeftToHelper;
        lock (_gate)
        {
            _ring.ReleaseUpTo(index);
            isLeftToHelper = isLong || _ring.IsClaimed(index) || !_ring.TryClaim(out _);
            needsHelper = _ring.Free > 0 && _ring.Workers < Environment.ProcessorCount - (isLong ? 0 : 1);
            if (needsHelper)
            {
                _ring.AddScheduled();
            }
        }

        if (needsHelper && isLong)
        {
            _query.CallHelper(this);
        }
        else if (needsHelper)
        {
            ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
        }

        return isLeftToHelper;
    }

    private bool TryClaim(bool isHelper, [NotNullWhen(true)] out SharedPiece? piece)
    {
        lock (_gate)
        {
            piece = _ring.TryClaim(out int index) ? _ring[index] : null;
            piece?.Begin(index);
            if (isHelper && piece is null)
            {
                _ring.Leave();
                _changed.Release(); // the helper's last access to this object
            }
        }

        return piece is not null;
    }

    private void Write(SharedPiece piece)
    {
        try
        {
            var text = new JsonText(piece.Text!);
            Write(text, piece.Index);
            text.Commit();
        }
        catch (Exception error)
        {
            piece.Failure = ExceptionDispatchInfo.Capture(error); // rethrown by the sender
        }

        piece.End();
    }

    private void Write(JsonText output, int piece)
    {
        int first = piece * _seriesPerPiece;
        _series.Write(output, first, Math.Min(first + _seriesPerPiece, _seriesCount));
    }

    private bool HelpersHaveExited()
    {
        lock (_gate)
        {
            return _ring.End();
        }
    }
}
