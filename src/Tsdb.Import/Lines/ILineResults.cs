namespace Tsdb.Import.Lines;

/// <summary>Receives the outcomes of lines.</summary>
internal interface ILineResults
{
    /// <summary>Records the outcome of a line.</summary>
    /// <param name="status">The outcome.</param>
    /// <param name="number">The number of the line.</param>
    /// <param name="line">Its text.</param>
    /// <param name="reason">Why it was rejected, if it was.</param>
    void Add(ImportStatus status, long number, ReadOnlySpan<byte> line, string reason);
}
