using System.Text.Json;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Embedded.JsonWriting;
using Tsdb.Model.Labels;

namespace Tsdb.Server.Tests.Json;

public sealed class LabelsWriterTests
{
    // Bytes are copied in 32-byte blocks. These lengths cover every offset of a label's end within a block, and from the end of the label set.
    [Test]
    public void Write_LabelsOfAnyLength_RoundTrip([Range(1, 70)] int length, [Values(1, 31, 32, 33)] int next, [Values("", "\"")] string quoted)
    {
        (string Name, string Value)[] labels = [(new string('a', length), new string('1', next) + quoted), (new string('b', next), new string('2', length))];

        using JsonDocument read = JsonDocument.Parse(Write(LabelSet.Of(labels)));

        Assert.That(read.RootElement.EnumerateObject().Select(label => (label.Name, label.Value.GetString()!)), Is.EqualTo(labels));
    }

    [Test]
    public void Write_NoLabels_IsAnEmptyObject() => Assert.That(Write(LabelSet.Empty).ToArray(), Is.EqualTo("{}"u8.ToArray()));

    private static ReadOnlyMemory<byte> Write(LabelSet labels)
    {
        using var bytes = new PooledBytes(16);
        var text = new JsonText(bytes);
        LabelsWriter.Write(text, labels.Canonical);
        text.Commit();
        return bytes.Memory.ToArray();
    }
}
