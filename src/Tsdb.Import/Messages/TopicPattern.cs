using Tsdb.Import.Tables.Mapping;
using Tsdb.Import.Tables.Sources;
using Tsdb.Ingest.RemoteWrite;
using Tsdb.Model.Labels;
using Tsdb.Model.Schema;

namespace Tsdb.Import.Messages;

/// <summary>What the topic of a message says about its rows.</summary>
/// <param name="Measurement">Their measurement.</param>
/// <param name="Field">The name of a bare value, and the prefix of JSON members; null for none.</param>
/// <param name="Tags">Their tags.</param>
internal sealed record TopicMatch(string Measurement, string? Field, List<Label> Tags);

/// <summary>An MQTT topic filter with named levels and options, such as <c>tele/{device}/SENSOR?timezone=UTC</c>. Immutable.</summary>
internal sealed class TopicPattern
{
    private const string DatabaseOption = "db";
    private const string PayloadOption = "payload";
    private const string IgnoreOption = "ignore";
    private const string MeasurementLevel = "{measurement}";
    private const string FieldLevel = "{field}";
    private const string WildcardTag = "topic";

    private static readonly string[] OptionNames =
    [
        DatabaseOption, TableRequest.MeasurementParameter, TableRequest.ColumnsParameter, ImportParameters.TimeZone, ImportParameters.Precision,
        ImportParameters.TimeFormat, ImportParameters.DateOrder, ImportParameters.DecimalSeparator, SourceOptions.RowsParameter, ImportParameters.Duplicates,
        PayloadOption, IgnoreOption,
    ];

    private readonly string[] _levels;
    private readonly string?[] _tags; // by level
    private readonly Dictionary<string, string> _options;
    private readonly string _measurement;

    /// <exception cref="FormatException">The text is invalid.</exception>
    public TopicPattern(string text)
    {
        string[] parts = text.Split('?', 2);
        (Text, _levels, _options) = (text, parts[0].Split('/'), ReadOptions(parts.ElementAtOrDefault(1) ?? ""));
        _tags = Array.ConvertAll(_levels, level => IsNamed(level) && level is not (MeasurementLevel or FieldLevel) ? level[1..^1] : null);
        _measurement = _options.GetValueOrDefault(TableRequest.MeasurementParameter)
            ?? Array.Find(_levels, level => !IsNamed(level) && level is not ("+" or "#" or "")) ?? "mqtt";
        Filter = string.Join('/', _levels.Select(level => IsNamed(level) ? "+" : level));
        try
        {
            Request = FindFault() is { } fault ? throw new FormatException(fault) : RequestFor(_measurement, nowNs: 0);
        }
        catch (MalformedMessageException invalid)
        {
            throw new FormatException(invalid.Message.TrimEnd('.'));
        }
    }

    public string Text { get; }

    /// <summary>The filter to subscribe to.</summary>
    public string Filter { get; }

    /// <summary>Null for none.</summary>
    public string? Database => _options.GetValueOrDefault(DatabaseOption);

    /// <summary>True if every payload is a bare value, even one that looks like JSON or line protocol.</summary>
    public bool HasBareValues => _options.ContainsKey(PayloadOption);

    /// <summary>True if its messages are not stored.</summary>
    public bool IsIgnored => _options.GetValueOrDefault(IgnoreOption) == "true";

    /// <summary>The options.</summary>
    public TableRequest Request { get; }

    /// <summary>Returns the order in which to try patterns: the exceptions to ignored ones, then those, and then the others as stated.</summary>
    /// <remarks>An ignored <c>a/b/#</c> so applies although <c>a/#</c> stands before it, and does not hide <c>a/b/state</c>.</remarks>
    public static TopicPattern[] InOrder(TopicPattern[] stated)
    {
        TopicPattern[] ignored = Array.FindAll(stated, pattern => pattern.IsIgnored);
        IEnumerable<TopicPattern> exceptions = stated.Except(ignored).Where(pattern => ignored.Any(wide => IsNarrower(pattern.Filter, wide.Filter)));
        return [.. exceptions.Union(ignored).Union(stated)];

        static bool IsNarrower(string filter, string other) => filter != other && TopicFilters.Covers(other, filter);
    }

    /// <exception cref="MalformedMessageException">The name of the measurement is invalid.</exception>
    public TableRequest RequestFor(string measurement, long nowNs) =>
        TableRequest.Read(_options.GetValueOrDefault, measurement, nowNs) with { InfersTags = false };

    /// <summary>Returns null unless the topic matches.</summary>
    public TopicMatch? Match(string topic)
    {
        string[] levels = topic.Split('/');
        bool hasRest = _levels[^1] == "#";
        int fixedCount = _levels.Length - (hasRest ? 1 : 0);
        if ((hasRest ? levels.Length < fixedCount : levels.Length != fixedCount) || (topic.StartsWith('$') && !Filter.StartsWith('$')))
        {
            return null;
        }

        (string measurement, string? field, List<Label> tags, List<string> unnamed) = (_measurement, null, [], []);
        for (int i = 0; i < fixedCount; i++)
        {
            switch (_levels[i])
            {
                case MeasurementLevel:
                    measurement = levels[i];
                    break;
                case FieldLevel:
                    field = levels[i];
                    break;
                case "+":
                    unnamed.Add(levels[i]);
                    break;
                case var _ when _tags[i] is { } name:
                    tags.Add(new Label(name, levels[i]));
                    break;
                case var literal when literal != levels[i]:
                    return null;
            }
        }

        unnamed.AddRange(levels.AsSpan(fixedCount));
        tags.Add(new Label(WildcardTag, string.Join('/', unnamed)));
        tags.RemoveAll(tag => tag.Value.Length == 0);
        return new TopicMatch(measurement, field, tags);
    }

    private static bool IsNamed(string level) => level is ['{', _, .., '}'];

    private static Dictionary<string, string> ReadOptions(string text)
    {
        Dictionary<string, string> options = [];
        foreach (string option in text.Split('&', StringSplitOptions.RemoveEmptyEntries))
        {
            if (option.Split('=', 2) is not [var name, [_, ..] value] || !OptionNames.Contains(name) || !options.TryAdd(name, value))
            {
                throw new FormatException($"\"{option}\" must be NAME=VALUE, with each of {string.Join(", ", OptionNames)} at most once");
            }
        }

        return options;
    }

    private string? FindFault()
    {
        foreach ((int index, string level) in _levels.Index())
        {
            bool isWildcard = level == "+" || (level == "#" && index == _levels.Length - 1);
            if (!isWildcard && (IsNamed(level) ? level[1..^1] : level).AsSpan().ContainsAny("+#{}\0"))
            {
                return "+, # and {name} must each be a whole level, and # the last";
            }

            if (_tags[index] is { } tag && (!LineSyntax.IsKey(tag) || tag == "time"))
            {
                return $"\"{tag}\" cannot be the name of a tag";
            }
        }

        IEnumerable<string> names = _levels.Where(IsNamed).Concat(_levels.Any(level => level is "+" or "#") ? [$"{{{WildcardTag}}}"] : []);
        return _levels is [""] ? "it is empty"
            : _options.GetValueOrDefault(PayloadOption) is not (null or "value") ? "payload can only be value"
            : _options.GetValueOrDefault(IgnoreOption) is not (null or "true" or "false") ? "ignore can only be true or false"
            : _levels[0] is "$share" or "$queue" ? "shared subscriptions are not supported"
            : names.CountBy(name => name).Where(name => name.Value > 1).Select(name => $"several levels become {name.Key}").FirstOrDefault();
    }
}
