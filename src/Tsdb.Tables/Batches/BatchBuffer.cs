namespace Tsdb.Tables.Batches;

/// <summary>Builds a <see cref="Batch"/> of any length. Reusable; not thread-safe.</summary>
internal sealed class BatchBuffer
{
    private readonly BatchMemory _memory;
    private readonly ColumnBuffer[] _columns;
    private long[] _timesNs = [];

    public BatchBuffer(int columnCount, BatchMemory memory)
    {
        (_memory, _columns) = (memory, new ColumnBuffer[columnCount]);
        for (int i = 0; i < columnCount; i++)
        {
            _columns[i] = new ColumnBuffer(memory);
        }
    }

    public int Count { get; private set; }

    /// <summary>The memory that the appended rows take.</summary>
    public long SizeBytes { get; private set; }

    public ReadOnlyMemory<long> Times => _timesNs.AsMemory(0, Count);

    public Batch Rows => new(Times, Array.ConvertAll(_columns, column => column.Values));

    public ColumnBuffer this[int column] => _columns[column];

    public void Clear()
    {
        (Count, SizeBytes) = (0, 0);
        Array.ForEach(_columns, column => column.Clear());
    }

    /// <summary>Begins a row. The caller adds a value to each column.</summary>
    public void AddRow(long timeNs)
    {
        _memory.Reserve(ref _timesNs, Count + 1L, Count)[Count] = timeNs;
        Count++;
    }

    /// <summary>Adds a copy of some rows, and returns the bytes that it takes.</summary>
    public long Append(in Batch rows)
    {
        rows.TimesNs.CopyTo(_memory.Reserve(ref _timesNs, (long)Count + rows.Count, Count)[Count..]);
        Count += rows.Count;
        long before = SizeBytes;
        SizeBytes = (long)sizeof(long) * Count;
        for (int i = 0; i < _columns.Length; i++)
        {
            _columns[i].Append(rows.Columns[i]);
            SizeBytes += _columns[i].Values.SizeBytes;
        }

        return SizeBytes - before;
    }

    /// <summary>Returns some rows of the first columns of another batch, whose strings they share. Use a buffer either for this or for appending.</summary>
    public Batch Gather(in Batch batch, ReadOnlySpan<int> rows)
    {
        ColumnBuffer.Gather(batch.TimesNs, rows, _memory.Reserve(ref _timesNs, rows.Length));
        var columns = new ColumnVector[_columns.Length];
        for (int i = 0; i < columns.Length; i++)
        {
            columns[i] = _columns[i].Gather(batch.Columns[i], rows);
        }

        return new Batch(_timesNs.AsMemory(0, rows.Length), columns);
    }
}
