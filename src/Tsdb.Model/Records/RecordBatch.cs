using System.Buffers;

namespace Tsdb.Model.Records;

/// <summary>The encoded records of one request, and their claims. Reused; not thread-safe.</summary>
internal sealed class RecordBatch
{
    private readonly ArrayBufferWriter<byte> _body = new();
    private readonly List<Claim> _claims = [];
    private readonly List<int> _lastLines = []; // of each record, since a string may have line breaks
    private readonly List<(int Index, RecordLine Line)> _unsettled = [];

    public ReadOnlyMemory<byte> Body => _body.WrittenMemory;

    public int Count => _claims.Count;

    public IReadOnlyList<Claim> Claims => _claims;

    /// <summary>The records that are still to be compared with the <see cref="StoredRows"/>.</summary>
    public IReadOnlyList<(int Index, RecordLine Line)> Unsettled => _unsettled;

    private int LineCount => Count == 0 ? 0 : _lastLines[^1];

    /// <summary>Adds a record.</summary>
    /// <param name="bytes">Its row or its text.</param>
    /// <param name="line">The record.</param>
    public void Add(ReadOnlySpan<byte> bytes, RecordLine line) => Add(bytes, line.LineCount, line.Claim);

    /// <summary>Lists the last record among the <see cref="Unsettled"/>.</summary>
    public void MarkUnsettled(RecordLine copy) => _unsettled.Add((Count - 1, copy));

    /// <summary>Moves the only record to another batch.</summary>
    public void MoveTo(RecordBatch other)
    {
        other.Add(_body.WrittenSpan, LineCount, _claims.Single());
        Clear();
    }

    /// <summary>Returns the earlier and the later half of its records, which must be text.</summary>
    public RecordBatch[] Halves() => [Copy(index => index < Count / 2), Copy(index => index >= Count / 2)];

    /// <summary>Returns some of its records, which must be text.</summary>
    public RecordBatch Copy(Predicate<int> includes)
    {
        var copy = new RecordBatch();
        ReadOnlySpan<byte> rest = _body.WrittenSpan;
        for (int i = 0; i < Count; i++)
        {
            (int lines, int length) = (_lastLines[i] - (i == 0 ? 0 : _lastLines[i - 1]), 0);
            for (int line = 0; line < lines; line++)
            {
                length += rest[length..].IndexOf((byte)'\n') + 1;
            }

            if (includes(i))
            {
                copy.Add(rest[..length], lines, _claims[i]);
            }

            rest = rest[length..];
        }

        return copy;
    }

    public void Clear()
    {
        _body.ResetWrittenCount();
        _claims.Clear();
        _lastLines.Clear();
        _unsettled.Clear();
    }

    /// <summary>Returns the claims of the records that are known to be rejected.</summary>
    /// <param name="count">The number of rejected records.</param>
    /// <param name="lines">The 1-based numbers of their lines. A report lists only the first, and has 0 for a line that it does not know.</param>
    public IReadOnlyList<Claim> RejectedClaims(long count, IEnumerable<long> lines) =>
        count == Count ? Claims : [.. lines.Where(line => line >= 1 && line <= LineCount).Select(ClaimAt)];

    private void Add(ReadOnlySpan<byte> bytes, int lineCount, Claim claim)
    {
        _body.Write(bytes);
        _lastLines.Add(LineCount + lineCount);
        _claims.Add(claim);
    }

    private Claim ClaimAt(long line)
    {
        int index = _lastLines.BinarySearch((int)line);
        return _claims[index < 0 ? ~index : index];
    }
}
