// Appends orders exactly once through a Redis gateway, or follows a market. Needs node-redis (npm: redis, Debian: node-redis).
//
//     node orders.js HOST PORT MARKET append PRODUCER <orders.txt
//     node orders.js HOST PORT MARKET follow LAST_ID
//
// The number of a line is its id. After a crash, run the program again with the same file.
const readline = require('node:readline');
const { setTimeout: sleep } = require('node:timers/promises');
const { createClient, ErrorReply } = require('redis');

const [host, port, market, mode, argument] = process.argv.slice(2);
const gateway = createClient({ socket: { host, port: Number(port) } });
gateway.on('error', () => {}); // The client connects again by itself.

// Runs a command until it has a definite result.
async function repeat(command) {
    for (;;) {
        try {
            return await command();
        } catch (error) {
            if (error instanceof ErrorReply && !error.message.startsWith('TRYAGAIN')) {
                throw error;
            }
            await sleep(100);
        }
    }
}

async function append(producer) {
    let number = 0;
    for await (const line of readline.createInterface({ input: process.stdin })) {
        const request = ['XADD', market, 'IDMP', producer, String(++number), '*', 'data', line];
        console.log(await repeat(() => gateway.sendCommand(request)));
    }
}

async function follow(last) {
    for (;;) {
        const streams = await repeat(() => gateway.xRead({ key: market, id: last }, { COUNT: 100, BLOCK: 1000 }));
        for (const entry of streams?.[0].messages ?? []) {
            console.log(entry.id, entry.message.data);
            last = entry.id;
        }
    }
}

gateway.connect().then(() => (mode === 'append' ? append(argument) : follow(argument))).then(() => gateway.disconnect());
