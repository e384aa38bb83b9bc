using Tsdb.Model.Records;

namespace Tsdb.Client.Writing;

/// <summary>Consecutive writes: one request for the samples, and one for the records of each database. Reused; not thread-safe.</summary>
/// <remarks>A batch for each change of kind or database would send interleaved writes one by one.</remarks>
/// <param name="maxBytes">The maximum size of the samples, and of the records, unless one is larger.</param>
internal sealed class Batch(int maxBytes)
{
    private readonly Dictionary<string, RecordBatch> _lines = [];
    private RecordBatch? _spare;
    private int _records;

    public ImportBatch Samples { get; } = new(maxBytes);

    /// <summary>The records, by database.</summary>
    public IReadOnlyDictionary<string, RecordBatch> Lines => _lines;

    /// <summary>The number of samples and records.</summary>
    public int Count => Samples.Count + _records;

    public int LineBytes { get; private set; }

    /// <summary>Adds a record; returns false if the batch is full.</summary>
    public bool TryAdd(string database, ReadOnlySpan<byte> text, RecordLine line)
    {
        if (text.Length > maxBytes - LineBytes && _records > 0)
        {
            return false;
        }

        if (!_lines.TryGetValue(database, out RecordBatch? lines))
        {
            (lines, _spare) = (_spare ?? new RecordBatch(), null);
            lines.Clear();
            _lines.Add(database, lines);
        }

        lines.Add(text, line.LineCount);
        (_records, LineBytes) = (_records + 1, LineBytes + text.Length);
        return true;
    }

    public void Clear()
    {
        (_spare, _records, LineBytes) = (_spare ?? _lines.Values.FirstOrDefault(), 0, 0);
        _lines.Clear();
        Samples.Clear();
    }
}
