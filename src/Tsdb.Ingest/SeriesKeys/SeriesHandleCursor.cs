namespace Tsdb.Ingest.SeriesKeys;

/// <summary>
/// Predicts the next key of a <see cref="SeriesHandleCache"/> from the previous one, since senders list their series in the same order each time.
/// </summary>
internal struct SeriesHandleCursor
{
    /// <summary>The generation <see cref="Position"/> belongs to; null when nothing is expected.</summary>
    public KeyTable? Table;

    /// <summary>The table position of the last key found.</summary>
    public uint Position;

    /// <summary>Moves to a mispredicted key and updates the prediction.</summary>
    public void MoveTo(KeyTable table, uint position)
    {
        if (Table == table)
        {
            table.Expect(position, after: Position);
        }

        Table = table;
        Position = position;
    }
}
