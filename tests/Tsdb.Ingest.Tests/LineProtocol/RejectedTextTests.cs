using System.Text;
using Tsdb.Ingest.Importing;
using Tsdb.Ingest.Tests.Testing;

namespace Tsdb.Ingest.Tests.LineProtocol;

/// <summary>The quoted text of a rejected line or row is never data. In the cases, @ stands for a line break, a valid line and another line break.</summary>
public sealed class RejectedTextTests
{
    [TestCase(",t=a s=\"@\" 1")]
    [TestCase("m,=a s=\"@\" 1")]
    [TestCase("m, s=\"@\" 1")]
    [TestCase("m,t s=\"@\" 1")]
    [TestCase("m,t=a=b s=\"@\" 1")]
    [TestCase("m,t=a b s=\"@\" 1")]
    [TestCase("m,t=C:\\ s=\"@\" 1")]
    [TestCase("m,t=\"a,t=b s=\"@\" 1")]
    [TestCase("m,t=\u00FF s=\"@\" 1")]
    [TestCase("m,__name__=x v=1,s=\"@\" 1")]
    [TestCase("m =\"@\" 1")]
    [TestCase("m s = \"@\" 1")]
    [TestCase("m v,s=\"@\" 1")]
    [TestCase("m v=,s=\"@\" 1")]
    [TestCase("m v=NaN,s=\"@\",t=\"@\" 1")]
    [TestCase("m v=1.5i,s=\"\\\"@\\\\\" 1")]
    [TestCase("m v=-1u,k\"=1,k\\=\"=1,s=\"@\"\r")]
    [TestCase("m v=1e999,s=\"@YQ==\" 1")]
    [TestCase("m v=1 s=\"@\" 1")]
    [TestCase("m v=1 1 s=\"@\"")]
    [TestCase("m s=\"@\u00FF@\" 1")]
    [TestCase("m s=\"@\"x 1")]
    [TestCase("m s=\"said \"no, thanks\"@\" 1")]
    [TestCase("m s=\"@log msg=\"unescaped\"@\" 1")]
    [TestCase("m s=\"@\" soon")]
    [TestCase("m s=\"unclosed 1")]
    public async Task Write_InvalidLineSplitAnywhere_StoresOnlyTheOtherLines(string line)
    {
        byte[] text = Encoding.Latin1.GetBytes($"{line}\nm v=2 2\nm v=3,s=\"a@\" 3\nbad".Replace("@", "\ninside v=9 9\n", StringComparison.Ordinal));
        for (int length = 1; length <= text.Length; length++)
        {
            using var fixture = new WriterFixture();

            WriteReport report = await fixture.WritePiecesAsync(text, Enumerable.Repeat(length, text.Length));

            Assert.That(fixture.Appender.Samples, Is.EqualTo(new[] { "m_v 2@2", "m_v 3@3" }), $"pieces of {length}");
            Assert.That((report.RefusedLines, report.Errors[^1].Line), Is.EqualTo((2, text.Count(one => one == '\n') + 1)));
        }
    }

    [Test]
    public async Task Write_OversizedString_IsSkippedWhole([Values(2000, 18_000)] int lines, [Values(4093, 20 << 20)] int length, [Values] bool hasLongTag)
    {
        using var fixture = new WriterFixture();
        string inside = string.Concat(Enumerable.Repeat("inside v=9 9".PadRight(1000) + "\n", lines));
        byte[] text = Encoding.UTF8.GetBytes($"m,t={new string('x', hasLongTag ? 2 << 20 : 1)} s=\"\n{inside}\" 1\nm v=2 2\n");

        WriteReport report = await fixture.WritePiecesAsync(text, Enumerable.Repeat(length, (text.Length / length) + 1));

        Assert.That(fixture.Appender.Samples, Is.EqualTo(new[] { "m_v 2@2" }));
        Assert.That(report.Errors.Single().Reason, Does.Contain("MaxLineBytes").And.EndWith($"through line {lines + 2}"));
    }

    [TestCase("1700000001,1,\"a@b\",surplus", 1)]
    [TestCase("1700000001,\"a@b\"", 1)]
    [TestCase("never,1,\"a@b\"", 1)]
    [TestCase("1700000001,\"1\"x,\"a@b\"", 1)]
    [TestCase("1700000001,1,\"a@b\"x", 1)]
    [TestCase("1700000001,1,\"a@said \"no\"@b\"", 1)]
    [TestCase("1700000001,1,\"a@b\",\"unclosed", 1)]
    [TestCase("1700000001,1,\"a@1700000008,8,b\"", 1)]
    [TestCase("1700000001,1,\"a@b\"", 2000)]
    [TestCase("1700000001,1,\"a@b\"", 18_000)]
    public void Import_InvalidCsvRow_StoresOnlyTheOtherRows(string row, int lines)
    {
        using var fixture = new ImportFixture();
        row = row.Replace("@", "\n" + string.Concat(Enumerable.Repeat("1700000009,9,".PadRight(1000, 'x') + "\n", lines)), StringComparison.Ordinal);

        WriteReport report = fixture.Write(
            $"at,v,note\n1700000000,5,a\n{row}\n1700000002,5,b\n1700000003,5,\"c\"\n", ImportFixture.Request(ImportFormat.Csv, "format=at:time,v:metric"));

        Assert.That(fixture.Appender.Samples, Has.Length.EqualTo(3).And.All.StartsWith("v 5@"));
        Assert.That(report.Errors.Single().Reason, Does.Contain($" {3 + row.Count(one => one == '\n')}"));
    }
}
