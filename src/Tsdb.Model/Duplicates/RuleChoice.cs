namespace Tsdb.Model.Duplicates;

/// <summary>What a request says about rows with equal keys: the parameter <c>duplicates</c>. Authoritative: docs/formats/row-rules.md.</summary>
/// <param name="Source">The interface.</param>
/// <param name="Stated">The rule of the request; null for none.</param>
internal readonly record struct RuleChoice(RowSource Source, TsdbDuplicates? Stated = null)
{
    public const string Parameter = "duplicates";

    /// <summary>The names of the rules, for messages.</summary>
    public const string Spellings = "overwrite, reject or keep";

    /// <summary>That of lines whose protocol defines the rule, whatever their table has.</summary>
    public static RuleChoice Overwrite => new(RowSource.Lines, TsdbDuplicates.Overwrite);

    public static string NameOf(TsdbDuplicates rule) => rule switch
    {
        TsdbDuplicates.Overwrite => "overwrite",
        TsdbDuplicates.Reject => "reject",
        _ => "keep",
    };

    /// <summary>Returns null unless the text names a rule.</summary>
    public static TsdbDuplicates? ParseRule(string? text) => text switch
    {
        "overwrite" => TsdbDuplicates.Overwrite,
        "reject" => TsdbDuplicates.Reject,
        "keep" => TsdbDuplicates.Keep,
        _ => null,
    };

    /// <summary>Parses <c>RULE</c>, <c>SOURCE</c> or <c>SOURCE:RULE</c>; null if the text is none of them.</summary>
    public static RuleChoice? Parse(string? text) => (text ?? "").Split(':') switch
    {
        [""] => new RuleChoice(RowSource.Lines),
        [var only] when ParseRule(only) is { } rule => new RuleChoice(RowSource.Lines, rule),
        [var only] when ParseSource(only) is { } source => new RuleChoice(source),
        [var first, var second] when (ParseSource(first), ParseRule(second)) is ({ } source, { } rule) => new RuleChoice(source, rule),
        _ => null,
    };

    /// <exception cref="ArgumentException">The value is not defined.</exception>
    public static TsdbDuplicates? Checked(TsdbDuplicates? rule, string parameter) =>
        rule is null or (>= TsdbDuplicates.Reject and <= TsdbDuplicates.Overwrite)
            ? rule
            : throw new ArgumentException($"{rule} is not a value of {nameof(TsdbDuplicates)}.", parameter);

    /// <summary>Returns the rule that applies in a table.</summary>
    public TsdbDuplicates In(TsdbDuplicates? ofTable) => Stated ?? ofTable ?? Source switch
    {
        RowSource.Lines or RowSource.MqttLines => TsdbDuplicates.Overwrite,
        RowSource.Records or RowSource.Files => TsdbDuplicates.Reject,
        _ => TsdbDuplicates.Keep,
    };

    /// <summary>Returns the value of the parameter.</summary>
    public override string ToString()
    {
        string source = Source switch
        {
            RowSource.Lines => "",
            RowSource.Records => "records",
            RowSource.Mqtt => "mqtt",
            RowSource.MqttLines => "mqtt_lines",
            _ => "files",
        };
        return Stated is not { } rule ? source : $"{source}:{NameOf(rule)}".TrimStart(':');
    }

    private static RowSource? ParseSource(string text) => text switch
    {
        "records" => RowSource.Records,
        "files" => RowSource.Files,
        "mqtt" => RowSource.Mqtt,
        "mqtt_lines" => RowSource.MqttLines,
        _ => null,
    };
}
