using Tsdb.Model.Reading;
using Tsdb.Model.Records;

namespace Tsdb.Model.Operations;

/// <summary>Collects the parts of an SQL result in one table.</summary>
internal static class SqlTable
{
    private const int ObjectBytes = 40; // about the size of a row without its cells, and of a boxed cell

    /// <summary>Reads all parts, and charges the rows to <paramref name="memory"/> unless that is null.</summary>
    public static async Task<TsdbTableResult> CollectAsync(IAsyncEnumerable<RecordPart> parts, IMemoryAccount? memory, Notices notices)
    {
        IReadOnlyList<string> columns = [];
        List<IReadOnlyList<object?>> rows = [];
        List<string> warnings = [];
        List<string> hints = [];
        await foreach (RecordPart part in parts.ConfigureAwait(false))
        {
            warnings = [.. warnings.Union(part.Warnings)];
            hints = [.. hints.Union(part.Hints)];
            foreach (RecordTable table in part.Tables)
            {
                columns = table.Columns;
                foreach (object?[] row in table.Rows)
                {
                    memory?.Take(ObjectBytes + row.Sum(SizeOf));
                    rows.Add(Array.ConvertAll(row, DictionaryCells.PublicCell));
                }
            }
        }

        return notices.ReportHintsOf(new TsdbTableResult([new TsdbTable { Columns = columns, Rows = rows }], warnings) { Hints = hints });
    }

    private static long SizeOf(object? cell) => cell switch
    {
        string text => ObjectBytes + ((long)sizeof(char) * text.Length),
        Dictionary<string, object?> members => (5 * ObjectBytes) + members.Values.Sum(SizeOf),
        _ => ObjectBytes,
    };
}
