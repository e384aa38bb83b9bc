using System.Text.RegularExpressions;

namespace Tsdb.Growth;

/// <summary>A line of rows.txt, which describes the syntax.</summary>
internal sealed partial class Step(string line)
{
    private const int MaxNameLength = 100;

    private readonly GroupCollection _parts = Syntax().Match(line) is { Success: true } match ? match.Groups : throw new FormatException(line);

    public bool IsOnce => _parts["role"].Value == "once";

    public bool IsAwaited => _parts["role"].Value == "await";

    public bool IsRow => !_parts["role"].Success && Action != "file";

    public bool IsRepeated => _parts["each"].Success;

    public bool OnlyReads => !IsAwaited && Action.StartsWith("GET", StringComparison.Ordinal);

    public string Action => _parts["action"].Value;

    public string Target => _parts["target"].Value;

    public string ContentType => _parts["type"].Value;

    public string Body => _parts["body"].Value;

    public string Expected => _parts["expected"].Value;

    public string Name => string.Concat($"{_parts["each"]}{Action} {Target} {Body}".TrimEnd().Take(MaxNameLength));

    [GeneratedRegex(@"^((?<role>once|setup|await) )?(?<each>each )?(?<action>\S+) ?(?<target>.*?)( << (?<type>\S+) ?(?<body>.*?))?( => (?<expected>.*))?$")]
    private static partial Regex Syntax();
}
