using System.Buffers;
using System.Buffers.Binary;
using System.Globalization;
using System.Security.Cryptography;
using Tsdb.Model.Matching;
using Tsdb.Query.Functions.Relabeling;
using Tsdb.Rules.Yaml;
using static Tsdb.Monitoring.Relabeling.RelabelAction;
using Text = System.Text.Encoding; // Tsdb.Codecs is a namespace here

namespace Tsdb.Monitoring.Relabeling;

/// <summary>One step of relabeling. Safe for concurrent use.</summary>
internal sealed class RelabelRule
{
    private const string DefaultSeparator = ";";
    private const string DefaultReplacement = "$1";
    private const int MaxShortChars = 256;
    private const int RecentCount = 32;

    private readonly RegexPattern _pattern;
    private readonly CapturingPattern _capturing; // also its own lock
    private readonly GroupTemplate _target;
    private readonly GroupTemplate _replacement;
    private readonly Expansion?[] _recent = new Expansion?[RecentCount]; // by hash: capturing is slow, and the series of a target repeat its labels

    /// <summary>Reads a step.</summary>
    public RelabelRule(YamlMap map)
    {
        // A key without a value is an empty string here, not the default.
        string? Given(string key) => map[key].Text() ?? (map.Keys.Contains(key) ? "" : null);

        string action = Given("action") ?? nameof(Replace);
        Action = action.All(char.IsAsciiLetter) && Enum.TryParse(action, ignoreCase: true, out RelabelAction known)
            ? known
            : throw map["action"].Error($"unknown relabel action \"{action}\"");
        SourceLabels = map["source_labels"].List(label => label.Text() is { Length: > 0 } name ? name : throw label.Error("the label name is empty"));
        (Separator, Replacement) = (Given("separator") ?? DefaultSeparator, Given("replacement") ?? DefaultReplacement);
        TargetLabel = Given("target_label") ?? "";
        (Regex, Modulus) = (Given("regex") ?? "(.*)", (ulong)(map["modulus"].Integer(0, ulong.MaxValue) ?? 0));
        try
        {
            (_pattern, _capturing) = (RegexPattern.Parse(Regex), CapturingPattern.Parse(Regex));
        }
        catch (ArgumentException error)
        {
            throw map["regex"].Error(error.Message);
        }

        (_target, _replacement) = (new GroupTemplate(TargetLabel, _capturing), new GroupTemplate(Replacement, _capturing));
        if (FindProblem(hasRegex: map.Keys.Contains("regex"), hasSources: !map["source_labels"].IsNull) is { } problem)
        {
            throw map.Self.Error($"the action {Action.ToString().ToLowerInvariant()} {problem}");
        }
    }

    public RelabelAction Action { get; }

    public IReadOnlyList<string> SourceLabels { get; }

    public string Separator { get; }

    public string Regex { get; }

    public ulong Modulus { get; }

    public string TargetLabel { get; }

    public string Replacement { get; }

    /// <summary>Changes labels, none of which is empty, and returns false if they are dropped.</summary>
    public bool Apply(Dictionary<string, string> labels)
    {
        string value = SourceValue(labels);
        switch (Action)
        {
            case Keep or Drop:
                return Matches(value) == (Action == Keep);
            case KeepEqual or DropEqual:
                return value == labels.GetValueOrDefault(TargetLabel, "") == (Action == KeepEqual);
            case Replace when Expand(value) is var (_, target, replaced):
                Set(labels, target, replaced);
                break;
            case Lowercase or Uppercase:
                Set(labels, TargetLabel, Action == Lowercase ? value.ToLowerInvariant() : value.ToUpperInvariant());
                break;
            case HashMod:
#pragma warning disable CA5351 // the hash that Prometheus shards targets by, not a security measure
                Set(labels, TargetLabel, (BinaryPrimitives.ReadUInt64BigEndian(MD5.HashData(Text.UTF8.GetBytes(value)).AsSpan(8)) % Modulus)
                    .ToString(CultureInfo.InvariantCulture));
#pragma warning restore CA5351
                break;
            case LabelMap:
                MapNames(labels);
                break;
            case LabelDrop or LabelKeep:
                foreach ((string name, _) in labels)
                {
                    if (Matches(name) == (Action == LabelDrop))
                    {
                        labels.Remove(name);
                    }
                }

                break;
        }

        return true;
    }

    private static void Set(Dictionary<string, string> labels, string name, string value)
    {
        if (value.Length == 0 || name.Length == 0)
        {
            labels.Remove(name);
        }
        else
        {
            labels[name] = value;
        }
    }

    private string? FindProblem(bool hasRegex, bool hasSources)
    {
        bool hasOthers = Modulus != 0 || Separator != DefaultSeparator || Replacement != DefaultReplacement;
        return Action switch
        {
            HashMod when Modulus == 0 => "requires a modulus",
            Replace or HashMod or Lowercase or Uppercase or KeepEqual or DropEqual when TargetLabel.Length == 0 => "requires target_label",
            Lowercase or Uppercase when Replacement != DefaultReplacement => "takes no replacement",
            LabelMap when Replacement.Length == 0 => "requires a replacement that is not empty",
            KeepEqual or DropEqual when hasRegex || hasOthers => "takes only source_labels and target_label",
            LabelDrop or LabelKeep when hasSources || TargetLabel.Length > 0 || hasOthers => "takes only regex",
            _ => null,
        };
    }

    private string SourceValue(Dictionary<string, string> labels)
    {
        string value = "";
        for (int i = 0; i < SourceLabels.Count; i++)
        {
            string next = labels.TryGetValue(SourceLabels[i], out string? found) ? found : "";
            value = i == 0 ? next : string.Concat(value, Separator, next);
        }

        return value;
    }

    private void MapNames(Dictionary<string, string> labels)
    {
        SortedList<string, string>? matching = null;
        foreach ((string name, string value) in labels)
        {
            if (Matches(name))
            {
                (matching ??= new(StringComparer.Ordinal)).Add(name, value);
            }
        }

        for (int i = 0; i < matching?.Count; i++)
        {
            Set(labels, Expand(matching.GetKeyAtIndex(i))!.Replaced, matching.GetValueAtIndex(i));
        }
    }

    private bool Matches(string value)
    {
        int maxBytes = 3 * value.Length;
        Span<byte> buffer = value.Length <= MaxShortChars ? stackalloc byte[maxBytes] : new byte[maxBytes];
        return _pattern.IsMatch(buffer[..Text.UTF8.GetBytes(value, buffer)]);
    }

    // Null if the value does not match.
    private Expansion? Expand(string text)
    {
        ref Expansion? recent = ref _recent[(uint)text.GetHashCode(StringComparison.Ordinal) % RecentCount];
        if (Volatile.Read(ref recent) is { } known && known.Value == text)
        {
            return known;
        }

        Expansion? expansion = Matches(text) ? Capture(text) : null;
        if (expansion is not null && text.Length <= MaxShortChars)
        {
            Volatile.Write(ref recent, expansion);
        }

        return expansion;
    }

    private Expansion Capture(string text)
    {
        byte[] value = Text.UTF8.GetBytes(text);
        var groups = new (int Start, int End)[_capturing.GroupCount + 1];
        lock (_capturing)
        {
            _capturing.TryMatch(value, groups);
        }

        return new Expansion(text, Fill(_target), Fill(_replacement));

        string Fill(GroupTemplate template)
        {
            var filled = new ArrayBufferWriter<byte>();
            template.Fill(value, groups, filled);
            return Text.UTF8.GetString(filled.WrittenSpan);
        }
    }

    private sealed record Expansion(string Value, string Target, string Replaced);
}
