using System.IO.Pipelines;
using Tsdb.Server.Transport;

namespace Tsdb.Server.Tests.Transport;

public sealed class LateEndPipeReaderTests
{
    [Test]
    public async Task Read_WriterCompleted_ReportsEndAfterAllDataIsConsumed()
    {
        LateEndPipeReader reader = await SendAsync("head body");

        ReadResult head = await reader.ReadAsync();
        reader.AdvanceTo(head.Buffer.GetPosition(5));
        ReadResult body = await reader.ReadAsync();
        reader.AdvanceTo(body.Buffer.End);
        ReadResult end = await reader.ReadAsync();

        Assert.That((head.IsCompleted, body.IsCompleted, end.IsCompleted), Is.EqualTo((false, false, true)));
        Assert.That((body.Buffer.Length, end.Buffer.Length), Is.EqualTo((4, 0)));
    }

    [Test]
    public async Task Read_MoreNeededThanWasSent_ReportsEnd()
    {
        LateEndPipeReader reader = await SendAsync("hea");

        ReadResult first = await reader.ReadAsync();
        reader.AdvanceTo(first.Buffer.Start, first.Buffer.End);
        bool isRead = reader.TryRead(out ReadResult second);

        Assert.That((first.IsCompleted, isRead, second.IsCompleted), Is.EqualTo((false, true, true)));
    }

    private static async Task<LateEndPipeReader> SendAsync(string text)
    {
        var pipe = new Pipe();
        await pipe.Writer.WriteAsync(System.Text.Encoding.ASCII.GetBytes(text));
        await pipe.Writer.CompleteAsync();
        return new LateEndPipeReader(pipe.Reader);
    }
}
