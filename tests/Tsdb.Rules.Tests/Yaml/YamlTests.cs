using Tsdb.Rules.Yaml;
using Tsdb.Testing.Samples;

namespace Tsdb.Rules.Tests.Yaml;

public sealed class YamlTests
{
    private static readonly string[] Documents =
    [
        "groups:\n- name: a # note\n  interval: 1m\n  rules:\n  - alert: Down\n    expr: |\n      up == 0\n\n    labels: {a: 'it''s', b: \"\\u00fc\\n\"}\n",
        "%YAML 1.1\n---\nbase: &b {x: 1, y: [yes, ~, 0x1f, .inf, -1.5e3, -1:]}\nother:\n  <<: [*b]\n  x: !!str 010\n? key\n: >-\n  folded\n  text\n...\n---\n",
        "- - a: b\n    c: []\n  - {}\n- !!binary aGk=\n- 'null'\n- \"\"\n- a:b\n- \"- x\"\n- http://h:1/p\n-\n- \"<<\": \"\\x7f\\U0001F600\\L\"\n",
    ];

    [TestCase("a: 1\nb:\n  c: x\n  c: y\n", "f:4: duplicate key \"c\"")]
    [TestCase("a: 1\nb: *nowhere\n", "f:2: unknown anchor \"nowhere\"")]
    [TestCase("a: &a [*a]\n", "f:1: unknown anchor \"a\"")]
    [TestCase("a: 1\n\nb: c: d\n", "f:3: invalid YAML")]
    [TestCase("a:\n  b: x\n\tc: y\n", "f:3: invalid YAML: a tab cannot indent")]
    [TestCase("a: {{ $x }}\n", "f:1: a key must be a string; quote")]
    [TestCase("a: 1\nb:\n- 1\n- x\n", "f:4: b[1]: expected an integer")]
    [TestCase("a: 1\n\nc: 2\n", "f:3: c: unknown key")]
    [TestCase("\na: [1]\n", "f:2: a: expected a string")]
    public void Read_InvalidDocument_NamesFileLineAndKey(string text, string message) => Assert.That(
        () => YamlValue.Parse(text, "f").Map(map => (map["a"].Text(), map["b"].List(item => item.Count()))),
        Throws.TypeOf<ConfigurationException>().With.Message.StartsWith(message));

    [Test]
    public void Parse_DeepNesting_IsRejected([Values("[", "{a: ", "- ", "? ", "[&a ", "{")] string level) =>
        Assert.That(() => YamlValue.Parse(level.Times(100_000), "f"), Throws.TypeOf<ConfigurationException>().With.Message.StartsWith("f:1: "));

    [TestCase("[*P, *P, *P, *P, *P, *P, *P, *P]", "aliases expand")]
    [TestCase("{<<: [*P, *P, *P, *P], k: *P}", "aliases expand")]
    [TestCase("[*P]", "levels deep")]
    public void Parse_AliasesOfAliases_AreBounded(string value, string reason)
    {
        string text = "a0: &a0 {k: v}\n"
            + string.Concat(Enumerable.Range(1, 200).Select(i => $"a{i}: &a{i} {value.Replace("P", $"a{i - 1}", StringComparison.Ordinal)}\n"));

        Assert.That(() => YamlValue.Parse(text, "f"), Throws.TypeOf<ConfigurationException>().With.Message.Contains(reason));
    }

    [Test]
    public void ParseAndWrite_MutatedDocuments_AreRejectedOrSurviveTheRoundTrip([Values(1, 2)] int seed)
    {
        string[] fragments =
            [.. "[ ] { } , : - ? # & * ! !! | > |9 ' \" \\ \\U \\ud800 % %TAG --- ... << *b ~ \t \r \0 \u0085 \ufeff \ud800 ü".Split(' '), " ", "\n", ": "];
        foreach (string text in Documents.Concat(Mutations.Of(Documents, fragments, seed, count: 1500)))
        {
            YamlNode node;
            try
            {
                node = YamlValue.Parse(text, "f").Node;
            }
            catch (Exception error)
            {
                Assert.That(error, Is.TypeOf<ConfigurationException>().And.Message.Match("^f:[0-9]+: ."), text);
                Assert.That(Documents, Has.None.EqualTo(text), error.Message);
                continue;
            }

            Assert.That(() => YamlValue.Parse(YamlWriter.Write(node), "written").Node.Fingerprint(), Is.EqualTo(node.Fingerprint()), text);
        }
    }

    [Test]
    public void Write_Secret_IsHidden()
    {
        YamlValue root = YamlValue.Parse("user: a\npassword: b\n", "f");
        root.Map(map => (map["user"].Text(), map["password"].Secret()));

        Assert.That(YamlWriter.Write(root.Node), Is.EqualTo("user: a\npassword: <secret>\n"));
    }
}
