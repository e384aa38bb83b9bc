using Tsdb.Model.Matching;
using Tsdb.Storage.Records;
using MatchType = Tsdb.Model.Matching.MatchType; // System.IO has one too

namespace Tsdb.Storage.Blocks.Packs;

/// <summary>Resolves label matchers to the tag sets of a pack.</summary>
internal static class TagSetSearch
{
    private const int MaxTestedValues = 64; // a tag with so few values is tested before any tag set

    /// <summary>Returns the ascending tag sets that match; null if all do.</summary>
    public static int[]? Select(TagSets tagSets, IEnumerable<LabelMatcher> matchers, CancellationToken cancellationToken)
    {
        List<(LabelMatcher Matcher, TagColumn Tag)> tests = [];
        foreach (LabelMatcher matcher in matchers)
        {
            TagColumn? tag = tagSets.Find(matcher.Name);
            if (tag is null && !matcher.MatchesEmpty)
            {
                return [];
            }

            if (tag is not null && !MatchesAll(matcher, tag))
            {
                tests.Add((matcher, tag));
            }
        }

        // The tag with the most values usually selects the fewest tag sets.
        List<int>? found = null;
        foreach ((LabelMatcher matcher, TagColumn tag) in tests.OrderBy(test => ListedBy(test.Matcher) is null).ThenByDescending(test => test.Tag.ValueCount))
        {
            found = found is null && ListedBy(matcher) is { } values
                ? LookUp(tag, values)
                : Filter(found ?? [.. Enumerable.Range(0, tagSets.Count)], matcher, tag, cancellationToken);
        }

        return found?.ToArray();
    }

    private static bool MatchesAll(LabelMatcher matcher, TagColumn tag) => tag.ValueCount <= MaxTestedValues
        && Enumerable.Range(0, tag.ValueCount).Skip(tag.IsOptional ? 0 : 1).All(code => matcher.Matches(tag.ValueOf(code)));

    private static IReadOnlyList<byte[]>? ListedBy(LabelMatcher matcher) => matcher.Type switch
    {
        MatchType.Equal => [matcher.ValueUtf8.ToArray()],
        MatchType.Matches => matcher.Pattern!.Values,
        _ => null,
    };

    private static List<int> LookUp(TagColumn tag, IReadOnlyList<byte[]> values)
    {
        List<int> found = [];
        foreach (byte[] value in values.Distinct(BytesComparer.Instance))
        {
            tag.Find(value, found);
        }

        if (values.Count > 1)
        {
            found.Sort();
        }

        return found;
    }

    private static List<int> Filter(List<int> candidates, LabelMatcher matcher, TagColumn tag, CancellationToken cancellationToken)
    {
        bool?[]? verdicts = candidates.Count > tag.ValueCount ? new bool?[tag.ValueCount] : null;
        candidates.RemoveAll(tagSet => !Accepts(tag.CodeOf(tagSet)));
        return candidates;

        bool Accepts(int code) => verdicts is null ? Test(code) : verdicts[code] ??= Test(code);

        bool Test(int code)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return matcher.Matches(tag.ValueOf(code));
        }
    }
}
