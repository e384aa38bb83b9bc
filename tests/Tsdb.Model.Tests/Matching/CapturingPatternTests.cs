using System.Text;
using System.Text.RegularExpressions;
using Tsdb.Model.Matching;

namespace Tsdb.Model.Tests.Matching;

public sealed class CapturingPatternTests
{
    // Expected values are from Go's regexp: the whole match, then each group. "-" is a group that did not participate.
    [TestCase("(.*):(.*)", "a:b:c", "a:b:c|a:b|c")]
    [TestCase("(.*?):(.*)", "a:b:c", "a:b:c|a|b:c")]
    [TestCase("(?U)(.*):(.*)", "a:b:c", "a:b:c|a|b:c")]
    [TestCase("(?U)(.*?):(.*)", "a:b:c", "a:b:c|a:b|c")]
    [TestCase("(a|ab)(c|bcd)?", "abcd", "abcd|a|bcd")]
    [TestCase("(a+)(a+)", "aaa", "aaa|aa|a")]
    [TestCase("(a+?)(a+)", "aaa", "aaa|a|aa")]
    [TestCase("(a{1,2})(a{0,2}?)(a*)", "aaaa", "aaaa|aa||aa")]
    [TestCase("(a)|(b)", "b", "b|-|b")]
    [TestCase("(?:(a)|b)*", "ab", "ab|a")]
    [TestCase("(a|b)*", "ab", "ab|b")]
    [TestCase("(|a)*", "aa", "aa|a")]
    [TestCase("(|a)+", "aa", "aa|a")]
    [TestCase("(a*)+", "aa", "aa|aa")]
    [TestCase("(a*)*", "b", null)]
    [TestCase("(a*)*", "", "|")]
    [TestCase("(a*?)*?", "", "|-")]
    [TestCase("(x)?(y)?", "y", "y|-|y")]
    [TestCase("((a)(b))c", "abc", "abc|ab|a|b")]
    [TestCase("(?:a)(b)", "ab", "ab|b")]
    [TestCase("(?i:(A))b", "ab", "ab|a")]
    [TestCase("(.)(.+)", "\u00e9\U0001F600x", "\u00e9\U0001F600x|\u00e9|\U0001F600x")]
    [TestCase("(a.b)", "a\nb", "a\nb|a\nb")]
    [TestCase("^(a)$", "a", "a|a")]
    [TestCase(@"(\w+)\b(.*)", "ab-c", "ab-c|ab|-c")]
    [TestCase("(a", "", null, true)]
    [TestCase("(?P<x>a)(?P<x>b)", "ab", "ab|a|b")]
    [TestCase("ab", "abc", null)]
    [TestCase("", "", "")]
    public void TryMatch_Re2Syntax_CapturesMatchGo(string expression, string value, string? expected, bool isWrong = false)
    {
        if (isWrong)
        {
            Assert.That(() => CapturingPattern.Parse(expression), Throws.ArgumentException);
            return;
        }

        Assert.That(Groups(CapturingPattern.Parse(expression), value), Is.EqualTo(expected));
    }

    [Test]
    public void GroupsNamed_SomeNamed_FindsTheirNumbers()
    {
        CapturingPattern pattern = CapturingPattern.Parse("(a)(?P<second>b)(?:c)(?<third>d)|(?<second>e)");

        Assert.That(pattern.GroupCount, Is.EqualTo(4));
        Assert.That(((string[])["second", "third", "x"]).Select(name => string.Join(' ', pattern.GroupsNamed(name))), Is.EqualTo((string[])["2 4", "3", ""]));
    }

    // .NET agrees with Go where nothing that can be empty is repeated.
    [FsCheck.NUnit.Property(MaxTest = 500)]
    public void TryMatch_AnyExpression_CapturesMatchDotNet(int seed)
    {
        var random = new Random(seed);
        string expression = RandomExpression(random, depth: 4);
        var reference = new Regex($@"\A(?:{expression})\z", RegexOptions.Singleline | RegexOptions.CultureInvariant);
        CapturingPattern pattern = CapturingPattern.Parse(expression);
        for (int i = 0; i < 50; i++)
        {
            string value = string.Concat(Enumerable.Range(0, random.Next(8)).Select(_ => "ab\u00e9\n-"[random.Next(5)]));
            Match match = reference.Match(value);
            string? expected = match.Success ? string.Join('|', match.Groups.Values.Select(group => group.Success ? group.Value : "-")) : null;
            Assert.That(Groups(pattern, value), Is.EqualTo(expected), $"/{expression}/ on \"{value}\"");
        }
    }

    [FsCheck.NUnit.Property(MaxTest = 500)]
    public void TryMatch_AnyExpression_MatchesWhatRegexPatternMatches(int seed)
    {
        var random = new Random(seed);
        string expression = $"(?:{RandomExpression(random, depth: 3)})*({RandomExpression(random, depth: 2)}|)+";
        string value = string.Concat(Enumerable.Range(0, random.Next(8)).Select(_ => "ab\u00e9\n-"[random.Next(5)]));

        Assert.That(
            Groups(CapturingPattern.Parse(expression), value) is not null, Is.EqualTo(RegexPattern.Parse(expression).IsMatch(Encoding.UTF8.GetBytes(value))));
    }

    [TestCase("(a*)*b")]
    [TestCase("(a|aa)+b")]
    [TestCase("(.*a){20}b")]
    [TestCase("(a?){50}(a){50}")]
    [TestCase("((a*)*)*|b")]
    public void TryMatch_CatastrophicBacktrackingPattern_IsLinear(string expression)
    {
        CapturingPattern pattern = CapturingPattern.Parse(expression);

        Assert.That(Groups(pattern, new string('a', 5000) + "c"), Is.Null);
    }

    [Test]
    public void Parse_ManyGroupsInLargeExpression_IsRejected() => Assert.That(
        () => CapturingPattern.Parse(string.Concat(Enumerable.Repeat("(a)", 5000))), Throws.ArgumentException.With.Message.Contains("too much memory"));

    private static string? Groups(CapturingPattern pattern, string value)
    {
        byte[] bytes = Encoding.UTF8.GetBytes(value);
        var groups = new (int Start, int End)[pattern.GroupCount + 1];
        return pattern.TryMatch(bytes, groups)
            ? string.Join('|', groups.Select(group => group.Start < 0 ? "-" : Encoding.UTF8.GetString(bytes.AsSpan(group.Start..group.End))))
            : null;
    }

    private static string RandomExpression(Random random, int depth)
    {
        if (depth == 0)
        {
            string[] atoms = ["a", "b", "\u00e9", ".", "[ab]", "[^a]", "-", "(a)", "(?:b)", "(.)"];
            return atoms[random.Next(atoms.Length)];
        }

        string Inner() => RandomExpression(random, depth - 1);
        string lazy = random.Next(2) == 0 ? "?" : "";
        return random.Next(7) switch
        {
            0 => $"({Inner()}|{Inner()})",
            1 => $"({Inner()})+{lazy}",
            2 => $"({Inner()})",
            3 => $"(?:{Inner()}){{1,2}}{lazy}",
            4 => $"{Inner()}(a*{lazy})",
            5 => $"{Inner()}(b|-)?{lazy}",
            _ => Inner() + Inner(),
        };
    }
}
