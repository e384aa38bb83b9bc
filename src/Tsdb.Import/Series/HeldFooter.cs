using Tsdb.Import.Lines;
using Tsdb.Import.Tables.Sources;

namespace Tsdb.Import.Series;

/// <summary>Holds back the rejection of what may be a <see cref="TableFooter"/> until a row follows. At the end of the file, it is never reported.</summary>
/// <param name="results">Receives the outcomes.</param>
/// <param name="cellsOf">Splits a record.</param>
internal sealed class HeldFooter(ILineResults results, Func<ReadOnlySpan<byte>, string[]> cellsOf) : ILineResults
{
    private const int MaxHeldBytes = 256; // more than a report quotes

    private readonly TableFooter _footer = new();
    private readonly List<(long Number, byte[] Text, string Reason)> _held = [];

    /// <inheritdoc cref="TableFooter.AddRow"/>
    public void AddRow(long line, int timeAt)
    {
        _footer.AddRow(line, timeAt);
        Release();
    }

    /// <inheritdoc/>
    public void Add(ImportStatus status, long number, ReadOnlySpan<byte> line, string reason)
    {
        if (status == ImportStatus.Rejected && _footer.AddRejected(number, cellsOf(line)))
        {
            _held.Add((number, line[..Math.Min(line.Length, MaxHeldBytes)].ToArray(), reason));
            return;
        }

        Release();
        results.Add(status, number, line, reason);
    }

    private void Release()
    {
        foreach ((long number, byte[] text, string reason) in _held)
        {
            results.Add(ImportStatus.Rejected, number, text, reason);
        }

        _held.Clear();
    }
}
