using System.Text;
using NodaTime;
using Tsdb.Import.Csv;
using Tsdb.Import.Lines;
using Tsdb.Import.Tables.Sources;

namespace Tsdb.Import.Tables.Mapping;

/// <summary>What a column such as <c>tz</c>, or else a title, says about the zone of local times. It decides nothing, but rules zones out.</summary>
/// <param name="columns">The columns of the table.</param>
/// <param name="title">See <see cref="TableSource.ZoneTitle"/>.</param>
internal sealed class ZoneEvidence(ColumnMapping columns, string? title)
{
    private const int MaxStatements = 8;
    private const int MaxDays = 1000;

    private readonly ColumnSample? _column = columns.Samples.FirstOrDefault(HasZones);

    // The first time of each day, by what is said about it.
    private readonly OrderedDictionary<string, Dictionary<string, byte[]>> _times = [];

    /// <summary>Whether the rows name their zone, so that a later one may name another.</summary>
    public bool HasColumn => _column is not null;

    public bool IsEmpty => _times.Count == 0;

    /// <summary>The zones that may be meant, the likeliest first.</summary>
    public IEnumerable<string> Zones => _times.Keys.SelectMany(ZonesOf);

    /// <summary>What the file says, as a clause.</summary>
    public override string ToString() => _column is null
        ? $"a title says \"{LineResults.Excerpt(Encoding.UTF8.GetBytes(title ?? ""))}\""
        : $"the column {_column.Key} says {string.Join(" and ", _times.Keys)}";

    public void Add(TableRow row, ReadOnlySpan<byte> time)
    {
        string? statement = _column is null ? title : Array.IndexOf(row.Names, _column.Header) is >= 0 and int index ? row.Cells[index].ToString() : null;
        if (statement is null || time.IsEmpty)
        {
            return;
        }

        if (!_times.ContainsKey(statement) && _times.Count < MaxStatements && (_column is null || IsZone(statement)))
        {
            _times[statement] = [];
        }

        if (_times.GetValueOrDefault(statement) is { Count: < MaxDays } days && time.Length <= CsvDates.MaxLength)
        {
            int dateLength = time.IndexOf((byte)':') is > 2 and int colon ? colon - 2 : time.Length;
            days.TryAdd(Encoding.UTF8.GetString(time[..dateLength]), time.ToArray());
        }
    }

    /// <summary>Returns true if a zone gives the times that the file states, as America/New_York does for <c>EST</c> in January, but not in July.</summary>
    /// <param name="zone">The zone.</param>
    /// <param name="readerOf">Creates a reader of the times in a zone, or in none.</param>
    public bool Allows(NamedZone zone, Func<NamedZone?, CsvTimeReader> readerOf)
    {
        (CsvTimeReader tried, CsvTimeReader withoutZone) = (readerOf(zone), readerOf(null));
        return _times.All(times =>
        {
            // An abbreviation in a row means one offset, but one in a title may stand for its region.
            CsvTimeReader[] stated = [.. ZonesOf(times.Key).Take(_column is null ? int.MaxValue : 1).Select(LocalTimes.FindZone).Select(readerOf)];
            return times.Value.Values.Where(time => !withoutZone.TryRead(time, out _)).All(time => Read(tried, time) is var meanings
                && (meanings is [] || meanings.Any(timeNs => NameAt(timeNs) == times.Key) || stated.Any(one => Read(one, time).Intersect(meanings).Any())));
        });

        string NameAt(long timeNs) => zone.Rules.GetZoneInterval(NodaConstants.UnixEpoch.PlusNanoseconds(timeNs)).Name;

        static long[] Read(CsvTimeReader reader, byte[] time) =>
            reader.TryRead(time, out long timeNs) ? [timeNs] : reader.Repeated is var (firstNs, secondNs) ? [firstNs, secondNs] : [];
    }

    // EST is also the code of a country.
    private static bool HasZones(ColumnSample sample) => ColumnNames.IsZone(sample.Key)
        ? sample.Values.Any(cell => IsZone(cell.ToString()))
        : (sample.Key == "zone" || !ColumnNames.NamesSource(sample.Key)) && sample.Values.Any()
            && sample.Values.All(cell => cell.ToString() is var word && IsAbbreviation(word) && HeaderZones.OfAbbreviation(word) is [_, ..]);

    private static bool IsZone(string cell) => IsAbbreviation(cell) || LocalTimes.FindZone(cell) is not null;

    private static bool IsAbbreviation(string cell) => cell is { Length: 3 or 4 } and [.., 'T' or 'Z' or 'C'] && cell.All(char.IsAsciiLetterUpper);

    private string[] ZonesOf(string statement) => _column is null ? HeaderZones.OfTitle(statement)
        : HeaderZones.OfAbbreviation(statement) is [_, ..] zones ? zones
        : LocalTimes.FindZone(statement) is null ? [] : [statement];
}
