using Tsdb.Model.Errors;
using Tsdb.Model.Placement;
using Tsdb.Storage.Records;
using Tsdb.Storage.Retention;
using Tsdb.Testing.Files;
using Text = System.Text.Encoding;

namespace Tsdb.Storage.Tests.Retention;

/// <summary>The example in docs/formats/state-files.md#retention.</summary>
public sealed class RetentionFileTests
{
    [Test]
    public void Example_IsReadAndWrittenUnchanged()
    {
        string example = FormatDocument.Fenced("```json RETENTION\n");

        var file = RetentionFile.Decode(Text.UTF8.GetBytes(example), RetentionFile.Name);

        Assert.That(file.Limits[new SamplesScope()].Rules.Single().Matchers.Single().ToString(), Is.EqualTo("job=~\"audit.*\""));
        Assert.That(file.Limits[new PolicyScope(TenantId.Default, "shop", "")].Period, Is.EqualTo(TimeSpan.FromDays(30)));
        Assert.That(file.Former.Single().Limit.Period, Is.EqualTo(TimeSpan.FromDays(90)));
        Assert.That(Text.UTF8.GetString(file.Encode()), Is.EqualTo(example));
    }

    [Test]
    public void ExampleOfASizeLimit_IsReadAndWrittenUnchanged()
    {
        string example = FormatDocument.Fenced("```json RETENTION of a size limit\n");

        var file = RetentionFile.Decode(Text.UTF8.GetBytes(example), RetentionFile.Name);

        Assert.That((file.Limits[new SizeScope()].MaxBytes, file.Former.Single().Limit.MaxBytes), Is.EqualTo((2L << 20, 2L << 30)));
        Assert.That(Text.UTF8.GetString(file.Encode()), Is.EqualTo(example));
    }

    [Test]
    public void Decode_NewerVersion_IsRejected() => Assert.That(
        () => RetentionFile.Decode(ChecksummedJson.Encode(json => json.WriteNumber("version", 2)), RetentionFile.Name), Throws.TypeOf<DataFolderException>());
}
