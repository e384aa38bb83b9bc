using System.Globalization;
using System.Text;
using Tsdb.InfluxQL.Analysis;
using Tsdb.Model.Labels;
using Tsdb.Model.Schema;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Ordering;
using Tsdb.Tables.Scanning;
using Tsdb.Tables.Values;

namespace Tsdb.InfluxQL.Statements;

/// <summary>Formats the result of a <c>SELECT</c> as line protocol with nanosecond timestamps.</summary>
internal sealed class LineText(IReadOnlyList<Column> columns)
{
    private const int BatchChars = 1 << 18;
    private const int MaxLineChars = 1 << 18; // as UTF-8, below the default limit of a line

    private readonly string?[] _keys = [.. columns.Select(column => LineSyntax.IsKey(column.Name) ? LineSyntax.EscapeName(column.Name) : null)];
    private readonly StringBuilder _text = new();

    /// <summary>True to skip infinities and the names that <see cref="LineSyntax"/> rejects, which the caller then reports; false to fail.</summary>
    public bool SkipsInexpressible { get; init; }

    /// <summary>The number of points so far.</summary>
    public long Count { get; private set; }

    /// <summary>Returns a measurement with its tags, of which the empty ones are omitted.</summary>
    public static string SeriesKey(string measurement, IEnumerable<Label> tags) =>
        string.Concat(tags.Where(tag => tag.Value.Length > 0).Select(tag => $",{LineSyntax.EscapeName(tag.Name)}={LineSyntax.EscapeName(tag.Value)}")
            .Prepend(LineSyntax.EscapeMeasurement(measurement)));

    /// <summary>Like <see cref="SeriesKey"/>. Labels from other protocols may hold what a line cannot, and would turn into other tags or lines.</summary>
    public static (string Text, bool IsValid) CheckedKey(string measurement, IReadOnlyList<Label> tags) => (
        SeriesKey(measurement, tags),
        LineSyntax.IsMeasurement(measurement)
            && tags.All(tag => tag.Value.Length == 0 || (LineSyntax.IsTagKey(tag.Name) && LineSyntax.IsTagValue(tag.Value))));

    /// <summary>Returns batches of lines. Rows without a value are omitted.</summary>
    /// <param name="series">The result.</param>
    /// <param name="measurement">The measurement of the lines; null for that of each series.</param>
    public IEnumerable<ReadOnlyMemory<byte>> Format(IEnumerable<GroupRows> series, string? measurement)
    {
        int[] rankingTags = [.. Enumerable.Range(0, columns.Count).Where(i => columns[i].Kind == ColumnKind.RankingTag)];
        foreach ((Group group, Batch rows) in series)
        {
            (string, bool) key = CheckedKey(measurement ?? group.Name, group.Tags);
            for (int row = 0; row < rows.Count; row++)
            {
                IEnumerable<Label> ranked = rankingTags.Select(i => new Label(columns[i].Name, rows.Columns[i][row].ToString()));
                Append(rankingTags.Length == 0 ? key : CheckedKey(measurement ?? group.Name, [.. group.Tags.UnionBy(ranked, tag => tag.Name)]), rows, row);
                if (_text.Length >= BatchChars)
                {
                    yield return TakeBatch();
                }
            }
        }

        if (_text.Length > 0)
        {
            yield return TakeBatch();
        }
    }

    private static string? TextOf(FieldValue value) => value.Type switch
    {
        FieldType.Signed64 => $"{value}i",
        FieldType.Unsigned64 => $"{value}u",
        FieldType.Text => LineSyntax.Quote(value.AsString()),
        FieldType.Float64 when !double.IsFinite(value.AsDouble()) => null,
        _ => value.ToString(),
    };

    private byte[] TakeBatch()
    {
        byte[] batch = Encoding.UTF8.GetBytes(_text.ToString());
        _text.Clear();
        return batch;
    }

    private void Append((string Text, bool IsValid) key, Batch rows, int row)
    {
        int start = _text.Length;
        for (int i = 0; i < _keys.Length; i++)
        {
            if (rows.Columns[i][row] is not { IsNull: false } value || columns[i].Kind == ColumnKind.RankingTag)
            {
                continue;
            }

            if (key.IsValid && _keys[i] is { } field && TextOf(value) is { } text)
            {
                // Fields that were written separately may not fit one line together.
                start = _text.Length > start && _text.Length - start + text.Length > MaxLineChars ? EndLine(rows.TimesNs[row]) : start;
                (_text.Length == start ? _text.Append(key.Text).Append(' ') : _text.Append(',')).Append(field).Append('=').Append(text);
            }
            else if (!SkipsInexpressible)
            {
                throw new StatementException($"line protocol cannot express {(key.IsValid ? $"{columns[i].Name}={value} of " : "")}the series {key.Text}");
            }
        }

        if (_text.Length > start)
        {
            EndLine(rows.TimesNs[row]);
            Count++;
        }
    }

    private int EndLine(long timestampNs) => _text.Append(CultureInfo.InvariantCulture, $" {timestampNs}\n").Length;
}
