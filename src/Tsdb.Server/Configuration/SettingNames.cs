using Tsdb.Embedded.Configuration;
using Tsdb.Model.Text;

namespace Tsdb.Server.Configuration;

/// <summary>Looks up settings by name, and suggests corrections.</summary>
internal static class SettingNames
{
    private const int MaxSuggestions = 3;
    private const int MaxNameLength = 100; // comparison takes quadratic time

    private static readonly string[] Removed = ["Query:StartTimestamps", "Query:WarmUp"];
    private static readonly Dictionary<string, Setting> ByLetters = Index();
    private static readonly (Setting Setting, string[] Words)[] OwnWords = [.. Settings.All.Select(setting => (setting, WordsOf(setting.Key)))];
    private static readonly (Setting Setting, string[] Words)[] WordsOfValues =
        [.. Settings.All.Select(setting => (setting, WordsOf($"{setting.ValueName} {setting.Range}")))];

    /// <summary>Returns the setting with this name, ignoring case and separators; null if there is no match.</summary>
    /// <param name="name">A key, an option or the end of an environment variable: <c>Query:Timeout</c>, <c>QUERY_TIMEOUT</c>, <c>data-dir</c>.</param>
    public static Setting? Find(string name) => ByLetters.GetValueOrDefault(LettersOf(name));

    /// <summary>Returns the suggestion that follows an unknown-name error.</summary>
    /// <param name="name">The unknown name.</param>
    /// <param name="form">Formats a setting's name in the style that the user wrote.</param>
    public static string Suggestion(string name, Func<Setting, string> form)
    {
        if (Removed.Any(key => LettersOf(name).EndsWith(LettersOf(key), StringComparison.Ordinal))) // a variable has a prefix
        {
            return "This setting was removed: delete it.";
        }

        string[] nearest = [.. Nearest(name).Select(form)];
        return nearest.Length switch
        {
            0 => "See --help.",
            1 => $"Did you mean {nearest[0]}? See --help.",
            _ => $"Did you mean {string.Join(", ", nearest[..^1])} or {nearest[^1]}? See --help.",
        };
    }

    /// <summary>Returns true if every word of a name resembles a word of one setting, as in <c>RETENTION</c>.</summary>
    public static bool ResemblesSetting(string name) =>
        name.Length <= MaxNameLength && OwnWords.Any(entry => WordsOf(name).All(word => entry.Words.Any(other => IsSimilar(word, other))));

    /// <summary>Returns true if a name is within two letters of another, or has only words that resemble the other's.</summary>
    public static bool IsMistakeFor(string name, string intended) => name.Length <= MaxNameLength
        && (Spelling.Distance(LettersOf(name), LettersOf(intended)) <= 2
            || WordsOf(name).All(word => WordsOf(intended).Any(other => IsSimilar(word, other))));

    /// <summary>The settings that share most words with a name, nearest first; none when no word is shared.</summary>
    public static IReadOnlyList<Setting> Nearest(string name)
    {
        if (name.Length > MaxNameLength)
        {
            return [];
        }

        string[] words = WordsOf(name);
        IReadOnlyList<Setting> byName = BestMatches(OwnWords);
        return byName.Count > 0 ? byName : BestMatches(WordsOfValues); // --port and --url match the description of Listen's values

        IReadOnlyList<Setting> BestMatches((Setting Setting, string[] Words)[] settings)
        {
            var shared = settings.Select(entry => (entry.Setting, Count: words.Count(word => entry.Words.Any(other => IsSimilar(word, other))))).ToList();
            int maxShared = shared.Max(entry => entry.Count);
            return maxShared == 0 ? [] : [.. shared.Where(entry => entry.Count == maxShared).Select(entry => entry.Setting)
                .OrderBy(setting => Spelling.Distance(LettersOf(setting.Key), LettersOf(name))).Take(MaxSuggestions)];
        }
    }

    private static Dictionary<string, Setting> Index()
    {
        var index = new Dictionary<string, Setting>(StringComparer.Ordinal);
        foreach (Setting setting in Settings.All)
        {
            index.Add(LettersOf(setting.Key), setting);
            index[LettersOf(setting.Option)] = setting;
        }

        return index;
    }

    private static string LettersOf(string name) => string.Concat(name.Where(char.IsAsciiLetterOrDigit)).ToLowerInvariant();

    // "MaxSamples", "max-samples" and "MAX_SAMPLES" are two words each.
    private static string[] WordsOf(string name)
    {
        var words = new System.Text.StringBuilder(name.Length + 8);
        for (int i = 0; i < name.Length; i++)
        {
            bool beginsWord = i > 0 && char.IsAsciiLetterUpper(name[i]) && char.IsAsciiLetterLower(name[i - 1]);
            words.Append(beginsWord ? " " : "").Append(char.IsAsciiLetterOrDigit(name[i]) ? char.ToLowerInvariant(name[i]) : ' ');
        }

        return words.ToString().Split(' ', StringSplitOptions.RemoveEmptyEntries);
    }

    // One letter in three may differ.
    private static bool IsSimilar(string word, string other) => Spelling.Distance(word, other) <= Math.Min(word.Length, other.Length) / 3;
}
