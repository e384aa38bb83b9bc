using System.Globalization;
using System.Text.RegularExpressions;

namespace Tsdb.Growth;

/// <summary>Expands the placeholders and repetitions of rows.txt.</summary>
internal sealed partial class Template
{
    private readonly Dictionary<string, string> _values = [];

    public int Size { get; set; }

    public string? this[string name]
    {
        get => _values.GetValueOrDefault(name);
        set => _values[name] = value!;
    }

    /// <summary>Keeps what the server has chosen in the response to request <paramref name="index"/> of a step, for the same request of later steps.</summary>
    public void Remember(string response, int index)
    {
        if (Chosen().Match(response) is { Success: true } match)
        {
            _values[$"{match.Groups[1]}{index}"] = match.Groups[2].Value;
        }
    }

    public string Expand(string text, int index) => Repetition().Replace(Fill(text.Replace(@"\n", "\n", StringComparison.Ordinal), "i", index), match =>
    {
        int count = match.Groups["count"].Success ? int.Parse(match.Groups["count"].Value, CultureInfo.InvariantCulture) : Size;
        return string.Join(match.Groups["separator"].Value, Enumerable.Range(0, count).Select(j => Fill(match.Groups["item"].Value, "j", j)));
    });

    private string Fill(string text, string counter, int index) => Placeholder().Replace(text, match => match.Groups[1].Value switch
    {
        var name when name == counter => index.ToString($"D{match.Groups[2]}", CultureInfo.InvariantCulture),
        "n" => $"{Size}",
        "last" => $"{Size - 1}",
        var name => this[name] ?? this[$"{name}{index}"] ?? match.Value,
    });

    [GeneratedRegex(@"\{(\w+)(?::(\d))?\}")]
    private static partial Regex Placeholder();

    [GeneratedRegex(@"«((?<count>\d+)×)?(?<item>[^»¦]*)(¦(?<separator>[^»]*))?»")]
    private static partial Regex Repetition();

    [GeneratedRegex("\"(silenceID|secret|token|version)\":\"?([^\",}]+)")]
    private static partial Regex Chosen();
}
