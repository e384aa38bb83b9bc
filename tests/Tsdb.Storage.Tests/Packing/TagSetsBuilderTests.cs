using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Packs;
using Tsdb.Storage.Blocks.Writing.Packs;
using Tsdb.Storage.Records;
using Text = System.Text.Encoding;

namespace Tsdb.Storage.Tests.Packing;

public sealed class TagSetsBuilderTests
{
    [TestCase("a b c d")]
    [TestCase("a b b d c")]
    [TestCase("d c b a")]
    public void Write_ValuesThatNoTagSetHas_OmitsThemAndSortsTheOthers(string values)
    {
        var builder = new TagSetsBuilder();
        (int tag, int unusedTag) = (builder.TagOf("t"u8), builder.TagOf("u"u8));
        builder.CodeOf(unusedTag, "x"u8);
        Array.ForEach(values.Split(' '), value => builder.CodeOf(tag, Text.UTF8.GetBytes(value)));
        builder.Add([builder.CodeOf(tag, "d"u8), 0]);
        builder.Add([builder.CodeOf(tag, "b"u8), 0]);

        var payload = new PayloadBuilder();
        builder.Write(payload);

        var section = Section.CopyOf(payload.Payload);
        SectionCursor cursor = section.CursorAt(0);
        TagColumn written = new TagSets(section, ref cursor).Tags.Single();
        Assert.That(Enumerable.Range(0, written.ValueCount).Select(code => Text.UTF8.GetString(written.ValueOf(code))), Is.EqualTo(new[] { "", "b", "d" }));
        Assert.That((written.CodeOf(0), written.CodeOf(1)), Is.EqualTo((1, 2)));
    }
}
