using Tsdb.Query.Evaluation.Memory;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Fields;
using Tsdb.Tables.Scanning;

namespace Tsdb.Tables.Measurements;

/// <summary>Reads the fields of local selections in place, with a cursor for each. Not thread-safe.</summary>
internal sealed class IndexedFields : IFieldSet
{
    private const int MaxFields = 512;
    private const int ChunkBytes = 128 << 10;
    private const int SeriesBytes = 80;

    private readonly Dictionary<SourceSeries, int?[]> _positions = [];
    private readonly Func<SourceSeries, int, FieldReader>?[] _openers;

    public IndexedFields(FieldSelection[] selections, int columnCount, BatchMemory memory)
    {
        _openers = new Func<SourceSeries, int, FieldReader>?[columnCount];
        foreach (FieldSelection selection in selections)
        {
            foreach ((SourceSeries series, StoredField field, int position) in selection.List())
            {
                if (!_positions.TryGetValue(series, out int?[]? own))
                {
                    memory.Take(SeriesBytes + ((long)sizeof(long) * columnCount));
                    _positions.Add(series, own = new int?[columnCount]);
                }

                own[field.Column] = position;
                _openers[field.Column] ??= selection.Fork(field);
            }
        }
    }

    public IEnumerable<SourceSeries> Series => _positions.Keys;

    /// <summary>Returns true if there is room for a decoded chunk of each field.</summary>
    public static bool Suits(int fieldCount, QueryBudget budget) => fieldCount <= Math.Min(MaxFields, budget.MaxBytes / 4 / ChunkBytes);

    public bool Has(SourceSeries series, int column) => _positions.GetValueOrDefault(series)?[column] is not null;

    public FieldReader Open(SourceSeries series, int column) => _openers[column]!(series, _positions[series][column]!.Value);
}
