using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Query.Evaluation.Memory;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Fields;
using Tsdb.Tables.Scanning;

namespace Tsdb.Tables.Measurements;

/// <summary>Reads the fields of local selections in place, with a cursor for each. Not thread-safe.</summary>
internal sealed class IndexedFields : IFieldSet
{
    /// <summary>About what a field takes while it is read.</summary>
    public const int ChunkBytes = 128 << 10;

    private const int MaxFields = 512;
    private const int SeriesBytes = 80;

    private readonly Dictionary<SourceSeries, int?[]> _positions;
    private readonly (int Selection, StoredField Field)[] _sources; // by column
    private readonly Func<SourceSeries, int, TimeRange?, FieldReader>?[] _openers;

    /// <param name="selections">The selections, which the caller disposes.</param>
    /// <param name="columnCount">The number of fields in the scan.</param>
    /// <param name="memory">Owns the list of series.</param>
    /// <param name="listed">Receives each stored series, in the order of storage.</param>
    public IndexedFields(FieldSelection[] selections, int columnCount, BatchMemory memory, List<(SourceSeries Series, int Column)>? listed = null)
        : this(selections, [], new (int, StoredField)[columnCount])
    {
        for (int selection = 0; selection < selections.Length; selection++)
        {
            foreach ((SourceSeries series, StoredField field, int position) in selections[selection].List())
            {
                if (!_positions.TryGetValue(series, out int?[]? own))
                {
                    memory.Take(SeriesBytes + ((long)sizeof(long) * columnCount));
                    _positions.Add(series, own = new int?[columnCount]);
                }

                own[field.Column] = position;
                _sources[field.Column] = (selection, field);
                listed?.Add((series, field.Column));
            }
        }
    }

    private IndexedFields(FieldSelection[] selections, Dictionary<SourceSeries, int?[]> positions, (int, StoredField)[] sources) =>
        (Selections, _positions, _sources, _openers) = (selections, positions, sources, new Func<SourceSeries, int, TimeRange?, FieldReader>?[sources.Length]);

    public FieldSelection[] Selections { get; }

    public IEnumerable<SourceSeries> Series => _positions.Keys;

    /// <summary>Returns true if there is room for a decoded chunk of each field.</summary>
    public static bool Suits(int fieldCount, QueryBudget budget) => fieldCount <= Math.Min(MaxFields, budget.MaxBytes / 4 / ChunkBytes);

    /// <summary>Returns the same fields for another thread. The caller disposes their <see cref="Selections"/>.</summary>
    public IndexedFields Fork()
    {
        var recent = new RecentTimestamps();
        return new IndexedFields(Array.ConvertAll(Selections, selection => selection.Fork(recent)), _positions, _sources);
    }

    public bool Has(SourceSeries series, int column) => _positions.GetValueOrDefault(series)?[column] is not null;

    public int FirstColumnOf(SourceSeries series) => Array.FindIndex(_positions[series], position => position is not null);

    /// <inheritdoc cref="ISeriesCursor.DescribeChunks"/>
    public void DescribeChunks(SourceSeries series, int column, List<(TimeRange Range, int Count)> chunks) =>
        Selections[_sources[column].Selection].DescribeChunks(_positions[series][column]!.Value, chunks);

    public FieldReader Open(SourceSeries series, int column) => Open(series, column, part: null);

    /// <summary>Like the other overload, for a part of the selected range.</summary>
    public FieldReader Open(SourceSeries series, int column, TimeRange? part)
    {
        (int selection, StoredField field) = _sources[column];
        return (_openers[column] ??= Selections[selection].OpenerOf(field))(series, _positions[series][column]!.Value, part);
    }
}
