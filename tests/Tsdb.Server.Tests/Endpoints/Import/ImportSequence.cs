using System.Globalization;

namespace Tsdb.Server.Tests.Endpoints.Import;

/// <summary>Random files and posts of three sources with equal times, some of which correct earlier ones, and the rows that a table must then have.</summary>
internal sealed class ImportSequence(Random random)
{
    private const long FirstSecond = 1_713_009_600;
    private const int Times = 4;

    private readonly string[] _sources = random.Next(3) == 0 ? ["1", "2", "3"] : ["north", "south", "east"];
    private readonly int _stepSeconds = random.GetItems([10, 3600], 1)[0];
    private readonly Dictionary<(long Second, string Source), string> _readings = [];
    private readonly List<string> _requests = [];
    private int _lastReading;

    /// <summary>The name of the column with the source.</summary>
    public string Column { get; } = random.GetItems(["tank", "server", "fridge", "sensor", "room", "kessel", "x", "description"], 1)[0];

    public string TimeColumn { get; } = random.GetItems(["ts", "time", "received_at"], 1)[0];

    /// <summary>The second, source and reading of each row.</summary>
    public IEnumerable<string> Rows => _readings.Select(row => $"{row.Key.Second},{row.Key.Source},{row.Value}");

    private bool IsNumbered => _sources[0] == "1";

    /// <summary>Returns the line protocol of a first row, after its measurement.</summary>
    public string FirstLine(bool isTag)
    {
        string reading = _readings[(FirstSecond, _sources[0])] = NextReading();
        string source = isTag && !IsNumbered ? $",{Column}={_sources[0]} " : $" {Column}={Literal(_sources[0])},";
        _requests.Add($"{source}v={reading} {FirstSecond}");
        return _requests[^1];
    }

    /// <summary>Returns a post, an array or a CSV file whose rows are separated by slashes.</summary>
    public string NextRequest()
    {
        int form = random.Next(3);
        int first = random.Next(Times);
        random.Shuffle(_sources.AsSpan(1));
        string[] sources = [.. _sources.Skip(random.Next(_sources.Length)).Take(form == 0 ? 1 : random.Next(1, 4))];
        (long Second, string Source, string Reading)[] rows =
        [
            .. from time in Enumerable.Range(first, form == 0 ? 1 : random.Next(1, Times + 1))
               from source in sources
               let second = FirstSecond + (time * _stepSeconds)
               select (second, source, _readings[(second, source)] = NextReading()),
        ];
        string objects = string.Join(',', rows.Select(row => $"{{'{TimeColumn}':{row.Second},'{Column}':{Literal(row.Source)},'v':{row.Reading}}}"));
        _requests.Add(form switch
        {
            0 => objects,
            1 => $"[{objects}]",
            _ => $"{TimeColumn},{Column},v" + string.Concat(rows.Select(row => $"/{Iso(row.Second)},{row.Source},{row.Reading}")),
        });
        return _requests[^1];
    }

    public override string ToString() => string.Join('\n', _requests);

    private static string Iso(long second) => DateTimeOffset.FromUnixTimeSeconds(second).ToString("O", CultureInfo.InvariantCulture);

    // Of two integers in a post, either could be the source.
    private string NextReading() => $"{++_lastReading}{(IsNumbered ? ".5" : "")}";

    private string Literal(string source) => IsNumbered ? source : $"\"{source}\"";
}
