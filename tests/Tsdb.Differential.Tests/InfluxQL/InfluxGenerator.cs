using System.Globalization;
using System.Text.RegularExpressions;
using Tsdb.Differential.Tests.Generating;

namespace Tsdb.Differential.Tests.InfluxQL;

/// <summary>Generates random statements over <see cref="RandomPoints"/> by expanding <see cref="InfluxGrammar"/>.</summary>
internal sealed partial class InfluxGenerator
{
    private readonly Random _random;
    private readonly Dictionary<string, string> _variables = [];
    private bool _spansDays;
    private DateTimeOffset _from;
    private DateTimeOffset _to;

    /// <summary>Creates a generator.</summary>
    public InfluxGenerator(Random random)
    {
        _random = random;
        Usage = new Usage(random);
        Usage.Expect(InfluxGrammar.Rules.Keys.SelectMany(Productions));
    }

    /// <summary>How often each production was used.</summary>
    public Usage Usage { get; }

    /// <summary>Returns a statement, and the unit of its times; null for RFC 3339.</summary>
    public (string Query, string? Epoch) Next()
    {
        _variables.Clear();
        _spansDays = _random.Next(4) == 0;
        (DateTimeOffset start, TimeSpan unit) = _spansDays
            ? (RandomPoints.Seasons[_random.Next(2)], TimeSpan.FromHours(2))
            : (RandomPoints.Start, TimeSpan.FromSeconds(10));
        _from = start + (unit * _random.Next(-10, 60)) + (unit * _random.Next(2) * _random.Next(10) / 10);
        _to = _from + (unit * _random.Next(6, 90));
        string query = Spaces().Replace(Expand("{statement}"), " ").Trim();
        return (query, _random.GetItems<string?>([null, null, null, "ms", "ms", "ns", "s", "u"], 1)[0]);
    }

    private static string[] Productions(string rule) => [.. InfluxGrammar.Rules[rule].Select(production => $"{rule} = {production}")];

    private string Expand(string text) => Symbol().Replace(text, symbol => Expand(symbol.Groups["name"].Value, symbol.Groups["operand"].Value));

    private string Expand(string name, string operand)
    {
        if (char.IsUpper(name[0]))
        {
            return _variables.TryGetValue(name, out string? text) ? text : _variables[name] = Expand(name.ToLowerInvariant(), operand);
        }

        return name switch
        {
            "from" => Literal(_from),
            "to" => Literal(_to),
            "aligned" when _spansDays => _from.ToString(@"\'yyyy-MM-dd\'", CultureInfo.InvariantCulture),
            "aligned" => Literal(_from.AddTicks(-(_from.Ticks % TimeSpan.FromMinutes(2).Ticks))),
            _ => Expand(Pick(_spansDays && InfluxGrammar.Rules.ContainsKey($"{name} of days") ? $"{name} of days" : name)
                .Replace(":@", $":{operand}", StringComparison.Ordinal)
                .Replace("@", $"{{{operand}}}", StringComparison.Ordinal)),
        };
    }

    private string Pick(string rule) => Usage.Pick(Productions(rule))[$"{rule} = ".Length..];

    private string Literal(DateTimeOffset time) => _random.Next(_spansDays ? 7 : 6) switch
    {
        0 or 1 => string.Create(CultureInfo.InvariantCulture, $"{time.ToUnixTimeMilliseconds()}ms"),
        2 => string.Create(CultureInfo.InvariantCulture, $"{time.ToUnixTimeSeconds()}000000000"),
        3 => time.ToString(@"\'yyyy-MM-ddTHH:mm:ssZ\'", CultureInfo.InvariantCulture),
        4 => time.ToOffset(TimeSpan.FromHours(-3.5)).ToString(@"\'yyyy-MM-ddTHH:mm:ss.fffzzz\'", CultureInfo.InvariantCulture),
        5 => string.Create(CultureInfo.InvariantCulture, $"{time.AddHours(1).ToUnixTimeSeconds()}s - 1h"),
        _ => time.ToString(@"\'yyyy-MM-dd HH:mm:ss\'", CultureInfo.InvariantCulture), // in the zone of tz()
    };

    [GeneratedRegex(@"\{(?<name>\w+)(:(?<operand>\w+))?\}")]
    private static partial Regex Symbol();

    [GeneratedRegex("  +")]
    private static partial Regex Spaces();
}
