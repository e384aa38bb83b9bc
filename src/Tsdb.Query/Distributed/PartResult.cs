using Tsdb.Query.Errors;
using Tsdb.Query.Evaluation.Memory;

namespace Tsdb.Query.Distributed;

/// <summary>
/// The serialized result of a part: a <see cref="PartHeader"/>, then rows that each start with true, then false. It is charged to the part's budget until it
/// is disposed. Not thread-safe.
/// </summary>
/// <remarks>It is buffered, so that a part that is being sent holds no evaluation slot, and a failed one can be retried on another node.</remarks>
internal sealed class PartResult : IDisposable
{
    private const int ChunkBytes = 64 << 10;
    private const int MaxEarlyBytes = 4 << 20; // the coordinator buffers an early result, whereas it streams any other

    private readonly QueryBudget _budget;
    private readonly MemoryStream _pending = new();
    private readonly BinaryWriter _writer;
    private readonly List<byte[]> _chunks = [];
    private long _bytes;

    /// <summary>Creates an empty result, which owns the budget.</summary>
    public PartResult(QueryBudget budget) => (_budget, _writer) = (budget, new BinaryWriter(_pending));

    /// <inheritdoc cref="PartRequest.IsEarly"/>
    public bool IsEarly { get; init; }

    /// <summary>The bytes, once <see cref="Complete"/> was called.</summary>
    public IReadOnlyList<byte[]> Chunks => _chunks;

    /// <summary>The number of rows.</summary>
    public long Rows { get; private set; }

    /// <summary>Starts a row, and returns the writer for its content.</summary>
    public BinaryWriter AddRow()
    {
        if (_pending.Length >= ChunkBytes)
        {
            Cut();
        }

        Rows++;
        _writer.Write(true);
        return _writer;
    }

    /// <summary>Ends the rows, and puts the header before them.</summary>
    public void Complete(byte[] header)
    {
        _writer.Write(false);
        Cut();
        _chunks.Insert(0, header);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _writer.Dispose();
        _pending.Dispose();
        _budget.Dispose();
    }

    private void Cut()
    {
        _bytes += _pending.Length;
        if (IsEarly && _bytes > MaxEarlyBytes)
        {
            throw new QueryExecutionException($"The result of an early part exceeds {MaxEarlyBytes} bytes.");
        }

        _budget.Take(_pending.Length);
        _chunks.Add(_pending.ToArray());
        _pending.SetLength(0);
    }
}
