using System.Globalization;
using System.Text;
using Tsdb.InfluxQL.Analysis;
using Tsdb.InfluxQL.Scanning;
using Tsdb.InfluxQL.Values;
using Tsdb.Model.Labels;
using Tsdb.Model.Schema;

namespace Tsdb.InfluxQL.Statements;

/// <summary>Formats the result of a <c>SELECT</c> as line protocol with nanosecond timestamps.</summary>
internal sealed class LineText(IReadOnlyList<Column> columns)
{
    private const int BatchChars = 1 << 18;

    private readonly string[] _keys = [.. columns.Select(column => Escape(column.Name, ",= "))];
    private readonly StringBuilder _text = new();

    /// <summary>The number of lines so far.</summary>
    public long Count { get; private set; }

    /// <summary>Returns a measurement with its tags, of which the empty ones are omitted.</summary>
    public static string SeriesKey(string measurement, IEnumerable<Label> tags) =>
        string.Concat(tags.Where(tag => tag.Value.Length > 0).Select(tag => $",{Escape(tag.Name, ",= ")}={Escape(tag.Value, ",= ")}")
            .Prepend(Escape(measurement, ", ")));

    /// <summary>Returns batches of lines. Rows without a value are omitted.</summary>
    /// <param name="series">The result.</param>
    /// <param name="measurement">The measurement of the lines; null for that of each series.</param>
    public IEnumerable<ReadOnlyMemory<byte>> Format(IEnumerable<GroupRows> series, string? measurement)
    {
        int[] rankingTags = [.. Enumerable.Range(0, columns.Count).Where(i => columns[i].Kind == ColumnKind.RankingTag)];
        foreach ((Group group, Frame rows) in series)
        {
            string key = SeriesKey(measurement ?? group.Name, group.Tags);
            for (int row = 0; row < rows.Count; row++)
            {
                IEnumerable<Label> ranked = rankingTags.Select(i => new Label(columns[i].Name, rows.Columns[i][row].ToString()));
                Append(rankingTags.Length == 0 ? key : SeriesKey(measurement ?? group.Name, group.Tags.UnionBy(ranked, tag => tag.Name)), rows, row);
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

    private static string Escape(string text, string special)
    {
        foreach (char c in special)
        {
            text = text.Contains(c, StringComparison.Ordinal) ? text.Replace($"{c}", $"\\{c}", StringComparison.Ordinal) : text;
        }

        return text;
    }

    private byte[] TakeBatch()
    {
        byte[] batch = Encoding.UTF8.GetBytes(_text.ToString());
        _text.Clear();
        return batch;
    }

    private void Append(string key, Frame rows, int row)
    {
        int start = _text.Length;
        for (int i = 0; i < _keys.Length; i++)
        {
            if (rows.Columns[i][row] is { IsNull: false } value && columns[i].Kind != ColumnKind.RankingTag)
            {
                (_text.Length == start ? _text.Append(key).Append(' ') : _text.Append(',')).Append(_keys[i]).Append('=').Append(value.Type switch
                {
                    FieldType.Signed64 => $"{value}i",
                    FieldType.Unsigned64 => $"{value}u",
                    FieldType.Text => $"\"{Escape(value.AsString(), "\\\"")}\"",
                    _ => value.ToString(),
                });
            }
        }

        if (_text.Length == start)
        {
            return;
        }

        // Labels from other protocols may hold what a line cannot. Written as they are, they would turn into other tags or lines.
        if (key.Contains('\n', StringComparison.Ordinal) || key.StartsWith('#'))
        {
            throw new StatementException($"line protocol cannot express the series {key}");
        }

        _text.Append(CultureInfo.InvariantCulture, $" {rows.TimesNs[row]}\n");
        Count++;
    }
}
