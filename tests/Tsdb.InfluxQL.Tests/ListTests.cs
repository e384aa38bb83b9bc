using System.Text.RegularExpressions;
using Tsdb.Model.Matching;
using Text = System.Text.Encoding;

namespace Tsdb.InfluxQL.Tests;

/// <summary>Conditions that list more values than an automaton or a tree of operators can hold.</summary>
public sealed class ListTests
{
    private const string Listed = "srv-7.campus.example.org";
    private const string Lines = $"m,h={Listed} v=1,s=\"{Listed}\" 1\nm,h={Listed}:80 v=2,s=\"x\" 2\nm,h=my-{Listed} v=4 3\nm v=8 4\n{Listed},{Listed}=a v=1 1";

    private static readonly string[] Hosts = [.. Enumerable.Range(0, 3000).Select(i => $"srv-{i}.campus.example.org")];

    [TestCase("h =~ /^(LIST)$/", 1)]
    [TestCase("h !~ /^(LIST)$/", 14)]
    [TestCase("h =~ /^(LIST|)$/", 9)]
    [TestCase("h =~ /^(LIST)$|^$/", 9)]
    [TestCase("h =~ /LIST/", 7)]
    [TestCase("h =~ /.*(LIST).*/", 7)]
    [TestCase("h =~ /^(LIST)/", 3)]
    [TestCase("h =~ /(LIST)$/", 5)]
    [TestCase("h =~ /^my-(LIST)$/", 4)]
    [TestCase("h =~ /(LIST):80/", 2)]
    [TestCase(@"h =~ /^(LIST):\d+$/", 2)]
    [TestCase("s =~ /^(LIST)$/", 1)]
    [TestCase("[h = '#' OR ]h = ''", 9)]
    [TestCase("[('#' = s) OR ]v = 4 AND h != ''", 5)]
    [TestCase("[h != '#' AND ]time < 4s", 6)]
    [TestCase("[s != '#' AND ]true", 2)]
    public async Task Select_LongList_MatchesItsValues(string condition, int sum)
    {
        await using TestDatabase test = await TestDatabase.OpenAsync(Lines);

        Assert.That(await test.RunAsync(Expand($"SELECT sum(v) FROM m WHERE {condition}")), Is.EqualTo($"m: 0 {sum}"));
    }

    [TestCase("SELECT v FROM /^(LIST)$/", $"{Listed}: 1 1")]
    [TestCase("SHOW TAG VALUES WITH KEY IN ([\"#\", ]x)", $"{Listed}: {Listed} a")]
    [TestCase("SHOW TAG VALUES FROM m WITH KEY = h WHERE [h = '#' OR ]h = 'x'", $"m: h {Listed}")]
    [TestCase("DELETE FROM m WHERE h =~ /^(LIST)/; SELECT sum(v) FROM m", "; m: 0 12")]
    public async Task Statement_LongList_MatchesItsValues(string statement, string expected)
    {
        await using TestDatabase test = await TestDatabase.OpenAsync(Lines);

        Assert.That(await test.RunAsync(Expand(statement)), Is.EqualTo(expected));
    }

    [Test]
    public async Task Select_ListOfSomeOfManyValues_LooksThemUp()
    {
        await using TestDatabase test = await TestDatabase.OpenAsync(string.Concat(Hosts.Select(host => $"m,h={host} v=1 1\nm,h={host}x v=2 1\n")));

        Assert.That(await test.RunAsync(Expand("SHOW SERIES EXACT CARDINALITY WHERE h =~ /^(LIST)$/; SELECT sum(v) FROM m WHERE h !~ /^(LIST)$/")),
            Is.EqualTo("m: 3000i; m: 0 6000"));
    }

    [Test]
    public void OneOf_AnyValues_MatchesOnlyThem([Range(0, 4)] int count)
    {
        string[] values = ["a.c", @"\.+*?()|[]{}^$", "", "é\n", "abc"];
        LabelMatcher matcher = LabelMatcher.OneOf("h", values.Take(count));

        Assert.That(values.Where(value => matcher.Matches(Text.UTF8.GetBytes(value))), Is.EqualTo(values.Take(count)));
    }

    // A part in brackets is repeated for each host.
    private static string Expand(string text) => text.Split('[', ']') is [var before, var item, var after]
        ? before + string.Concat(Hosts.Select(host => item.Replace("#", host, StringComparison.Ordinal))) + after
        : text.Replace("LIST", string.Join('|', Hosts.Select(Regex.Escape)), StringComparison.Ordinal);
}
